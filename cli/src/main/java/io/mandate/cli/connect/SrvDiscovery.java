package io.mandate.cli.connect;

import io.mandate.cli.exit.SettingException;
import io.mandate.election.store.StoreException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** Finds the members of a store by DNS records of the type SRV (RFC 2782), with the names that etcd's clients use. */
final class SrvDiscovery {
    /** Matches an SRV record: priority, weight, port and host. */
    private static final Pattern RECORD = Pattern.compile("\\d+ \\d+ (\\d+) (\\S+?)\\.?");

    private SrvDiscovery() {}

    /**
     * Returns the URLs of the members with TLS or, only if there are none, of the members without TLS. Each host must
     * be in the domain, because DNS can be forged, and a certificate would then prove only a name that the forger
     * chose.
     *
     * @param name tells several stores in one domain apart; may be empty
     */
    static List<String> urls(String domain, String name, Function<String, List<String>> lookUp) {
        String rest = (name.isEmpty() ? "" : "-" + name) + "._tcp." + domain;
        List<String> encrypted = lookUp.apply("_etcd-client-ssl" + rest);
        List<String> records = encrypted.isEmpty() ? lookUp.apply("_etcd-client" + rest) : encrypted;
        if (records.isEmpty()) {
            throw new SettingException("--discovery-srv: DNS knows neither _etcd-client-ssl" + rest
                    + " nor _etcd-client" + rest + ": check the domain and --discovery-srv-name, or give --endpoints");
        }
        return records.stream()
                .sorted()
                .map(record -> (encrypted.isEmpty() ? "http://" : "https://") + address(record, domain))
                .toList();
    }

    private static String address(String record, String domain) {
        Matcher parts = RECORD.matcher(record.toLowerCase(Locale.ROOT));
        if (!parts.matches()
                || !("." + parts.group(2))
                        .endsWith("." + domain.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""))) {
            throw new SettingException("--discovery-srv: the record '" + record + "' names no host in " + domain
                    + ": correct the record, or give --endpoints");
        }
        return parts.group(2) + ":" + parts.group(1);
    }

    @SuppressWarnings("BanJNDI") // reads records of DNS as text, and no objects
    static List<String> lookUp(String service) {
        try {
            DirContext dns = new InitialDirContext();
            try {
                Attribute records = dns.getAttributes("dns:/" + service, new String[] {"SRV"})
                        .get("SRV");
                return records == null
                        ? List.of()
                        : Collections.list(records.getAll()).stream()
                                .map(Object::toString)
                                .toList();
            } finally {
                dns.close();
            }
        } catch (NameNotFoundException none) {
            return List.of();
        } catch (NamingException failed) {
            throw new StoreException(
                    "--discovery-srv: cannot look up " + service + ": " + failed.getExplanation(), failed);
        }
    }
}
