package io.mandate.formats.stores;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** A server of ZooKeeper in this JVM. Its znodes are saved with their paths, each after its parent. */
final class Znodes implements Saved {
    private static final int TICK_MILLIS = 2_000;
    private static final int CLIENTS_MAX = 10;
    private static final int SESSION_MILLIS = 40_000;

    private final ServerCnxnFactory server;
    private final ZooKeeper client;

    Znodes(Path directory) throws IOException, InterruptedException {
        server = ServerCnxnFactory.createFactory(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CLIENTS_MAX);
        server.startup(
                new ZooKeeperServer(Files.createDirectories(directory).toFile(), directory.toFile(), TICK_MILLIS));
        client = new ZooKeeper(address(), SESSION_MILLIS, event -> {});
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    @Override
    public void save(Path fixture) throws IOException, KeeperException, InterruptedException {
        JsonObject znodes = new JsonObject();
        collect("/mandate", znodes);
        JsonFiles.write(fixture, znodes);
    }

    private void collect(String path, JsonObject znodes) throws KeeperException, InterruptedException {
        znodes.addProperty(path, new String(client.getData(path, false, null), StandardCharsets.UTF_8));
        for (String child : new TreeSet<>(client.getChildren(path, false))) {
            collect(path + "/" + child, znodes);
        }
    }

    @Override
    public void load(Path fixture) throws IOException, KeeperException, InterruptedException {
        for (Map.Entry<String, JsonElement> znode : JsonFiles.read(fixture).entrySet()) {
            byte[] data = znode.getValue().getAsString().getBytes(StandardCharsets.UTF_8);
            client.create(znode.getKey(), data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        server.shutdown();
    }
}
