package io.mandate.server.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads the names in an X.509 certificate, and matches them against hosts. Thread-safe. */
public final class CertificateNames {
    // The kinds of alternative names, RFC 5280 §4.2.1.6.
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private CertificateNames() {}

    /** The verified certificate of a session's other side, if it had to present one. */
    public static Optional<X509Certificate> certificateOf(SSLSession session) {
        try {
            return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    /** The subject's most specific common name; empty if it has none, or if that one is no text. */
    public static String commonName(X509Certificate certificate) {
        Object name = "";
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                // One part may join several attributes, as in CN=app+OU=shop.
                Attribute names = part.toAttributes().get("CN");
                name = names == null ? name : names.get(names.size() - 1);
            }
        } catch (NamingException malformed) {
            return "";
        }
        return name instanceof String text ? text : "";
    }

    /** Whether one of the alternative names matches a host's name or address (RFC 9525 §6.3). Nothing is looked up. */
    public static boolean isValidFor(X509Certificate certificate, String host) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException malformed) {
            return false;
        }
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return names != null
                && names.stream()
                        .filter(name -> name.get(0).equals(address == null ? DNS_NAME : IP_ADDRESS))
                        .map(name -> (String) name.get(1))
                        .anyMatch(name -> address == null
                                ? matches(UrlAuthority.withoutRoot(name), UrlAuthority.withoutRoot(host))
                                : Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name)));
    }

    /** Whether a DNS name in a certificate matches a host. A wildcard matches exactly one label, the first. */
    private static boolean matches(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host) || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot)));
    }
}
