package io.mandate.cli.connect;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The store adapters and JDBC drivers that the distribution lacks, and that {@code mandate store fetch} downloads. */
public enum Driver {
    CASSANDRA(
            "Cassandra",
            "cassandra",
            "io.mandate:mandate-store-cassandra",
            "com.datastax.oss.driver.api.core.CqlSession"),
    DYNAMODB(
            "DynamoDB",
            "dynamodb",
            "io.mandate:mandate-store-dynamodb",
            "software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient"),
    H2("H2", "jdbc:h2", "com.h2database:h2:2.6.260", "org.h2.Driver"),
    MARIADB("MariaDB", "jdbc:mariadb", "org.mariadb.jdbc:mariadb-java-client:4.0.0", "org.mariadb.jdbc.Driver"),
    MONGODB("MongoDB", "mongodb|mongodb\\+srv", "io.mandate:mandate-store-mongodb", "com.mongodb.client.MongoClient"),
    MYSQL("MySQL", "jdbc:mysql|jdbc:mysql\\+srv", "com.mysql:mysql-connector-j:26.10.0", "com.mysql.cj.jdbc.Driver"),
    ORACLE("Oracle", "jdbc:oracle", "com.oracle.database.jdbc:ojdbc17:23.26.4.0.0", "oracle.jdbc.OracleDriver"),
    S3("S3", "s3", "io.mandate:mandate-store-s3", "software.amazon.awssdk.services.s3.S3AsyncClient"),
    SPANNER(
            "Spanner",
            "jdbc:cloudspanner|jdbc:spanner",
            "com.google.cloud:google-cloud-spanner-jdbc:2.44.0",
            "com.google.cloud.spanner.jdbc.JdbcDriver"),
    SQLSERVER(
            "SQL Server",
            "jdbc:sqlserver",
            "com.microsoft.sqlserver:mssql-jdbc:13.6.2.jre11",
            "com.microsoft.sqlserver.jdbc.SQLServerDriver"),
    ZOOKEEPER("ZooKeeper", "zk|zookeeper", "io.mandate:mandate-store-zookeeper", "org.apache.zookeeper.ZooKeeper");

    private final String store;
    private final Pattern beginning;
    private final String artifact;
    private final String className;

    /**
     * @param schemes a regular expression for what precedes a colon in the store's addresses
     * @param artifact Maven's coordinates; an adapter has no version, because it needs this command's version
     * @param className one class of the store's own library
     */
    Driver(String store, String schemes, String artifact, String className) {
        this.store = store;
        this.beginning = Pattern.compile("(" + schemes + "):", Pattern.CASE_INSENSITIVE);
        this.artifact = artifact;
        this.className = className;
    }

    /** Returns the driver that an address needs; empty if the distribution includes it, or the scheme is unknown. */
    static Optional<Driver> of(String address) {
        return Stream.of(values())
                .filter(driver -> driver.beginning.matcher(address).lookingAt())
                .findFirst();
    }

    /** The names that {@code mandate store fetch} takes. */
    public static List<String> names() {
        return Stream.of(values()).map(Driver::argument).toList();
    }

    /** Its name on the command line, and for an adapter the name of its module in {@code library/stores}. */
    public String argument() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The store's name in messages. */
    public String store() {
        return store;
    }

    /** {@code group:artifact} of an adapter, or {@code group:artifact:version} of a JDBC driver. */
    public String artifact() {
        return artifact;
    }

    /** Whether it is one of Mandate's adapters, which brings the store's library, and not a JDBC driver. */
    public boolean isAdapter() {
        return artifact.startsWith("io.mandate:");
    }

    /** Whether the class loader has the store's library. The library is not loaded, because that would take long. */
    boolean isLibraryIn(ClassLoader classes) {
        return classes.getResource(className.replace('.', '/') + ".class") != null;
    }
}
