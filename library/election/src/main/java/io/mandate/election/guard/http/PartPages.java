package io.mandate.election.guard.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Converts a response with an object's tags, ACL or access tier (a {@link Part}) into the PUT headers that set the same
 * values again.
 */
final class PartPages {
    private static final String EVERYBODY = "uri=\"http://acs.amazonaws.com/groups/global/AllUsers\"";
    private static final String FULL_CONTROL = "x-amz-grant-full-control";

    private PartPages() {}

    /**
     * Returns the PUT headers that set the part again, or an empty optional if the response is not the XML document
     * that is expected for this part.
     */
    static Optional<Map<String, String>> headers(Part part, HttpResponse<BoundedBody.Body> answer) {
        if (part == Part.AZURE_TIER) {
            // Set no tier if the blob inherits it, so that the blob keeps following its account's default.
            boolean inferred =
                    answer.headers().allValues("x-ms-access-tier-inferred").contains("true");
            return Optional.of(answer.headers()
                    .firstValue(part.header)
                    .filter(tier -> !inferred)
                    .map(tier -> Map.of(part.header, tier))
                    .orElse(Map.of()));
        }
        byte[] page = answer.body().bytes;
        return part == Part.S3_ACL
                ? parse(page, "AccessControlPolicy").map(PartPages::grants)
                : parse(page, part == Part.AZURE_TAGS ? "Tags" : "Tagging").map(root -> tags(part, root));
    }

    private static Map<String, String> tags(Part part, Element root) {
        String tags = all(root, "Tag").stream()
                .map(tag -> escaped(text(tag, "Key")) + "=" + escaped(text(tag, "Value")))
                .collect(Collectors.joining("&"));
        return tags.isEmpty() ? Map.of() : Map.of(part.header, tags);
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static Map<String, String> grants(Element root) {
        Map<String, String> grants = new HashMap<>();
        for (Element grant : all(root, "Grant")) {
            String permission = text(grant, "Permission").toLowerCase(Locale.ROOT);
            // WRITE means nothing for an object, and a PUT has no header for it.
            if (!permission.equals("write")) {
                grants.merge("x-amz-grant-" + permission.replace('_', '-'), grantee(grant), (a, b) -> a + ", " + b);
            }
        }
        String owner = all(root, "Owner").stream().map(PartPages::grantee).collect(Collectors.joining());
        // Send no header for the default ACL, because a bucket with ACLs turned off would refuse it.
        if (grants.equals(Map.of(FULL_CONTROL, owner))) {
            return Map.of();
        }
        // Use the canned ACL public-read where it is equivalent, because some servers know only canned ACLs.
        return grants.equals(Map.of(FULL_CONTROL, owner, "x-amz-grant-read", EVERYBODY))
                ? Map.of(Part.S3_ACL.header, "public-read")
                : grants;
    }

    private static String grantee(Element grant) {
        if (!text(grant, "URI").isEmpty()) {
            return "uri=\"" + text(grant, "URI") + "\"";
        }
        return text(grant, "ID").isEmpty() && !text(grant, "EmailAddress").isEmpty()
                ? "emailAddress=\"" + text(grant, "EmailAddress") + "\""
                : "id=\"" + text(grant, "ID") + "\"";
    }

    private static String text(Element parent, String name) {
        return all(parent, name).stream().map(Element::getTextContent).collect(Collectors.joining());
    }

    private static List<Element> all(Element parent, String name) {
        NodeList found = parent.getElementsByTagNameNS("*", name);
        return IntStream.range(0, found.getLength())
                .mapToObj(index -> (Element) found.item(index))
                .toList();
    }

    private static Optional<Element> parse(byte[] page, String rootName) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            // Replace the default error handler, which prints to standard error.
            parser.setErrorHandler(new DefaultHandler());
            return Optional.of(parser.parse(new ByteArrayInputStream(page)).getDocumentElement())
                    .filter(root -> rootName.equals(root.getLocalName()));
        } catch (SAXException | IOException notXml) {
            return Optional.empty();
        } catch (ParserConfigurationException theJdkHasIt) {
            throw new AssertionError(theJdkHasIt);
        }
    }
}
