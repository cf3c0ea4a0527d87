package io.davit.controller.backup.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** An element of a store's answer. */
record Xml(Element element) {

    /**
     * The outermost one. Before it a store may send blanks, so that the connection stays open.
     *
     * @throws IOException if it is no XML, or more than plain elements
     */
    static Xml read(byte[] text) throws IOException {
        try {
            var factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            var builder = factory.newDocumentBuilder();
            builder.setErrorHandler(null); // else it prints
            int start = 0;
            while (start < text.length && text[start] <= ' ') {
                start++;
            }
            var rest = new ByteArrayInputStream(text, start, text.length - start);
            return new Xml(builder.parse(rest).getDocumentElement());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("the S3 service's response is not XML", e);
        }
    }

    String name() {
        return element.getTagName();
    }

    /** Those of this name directly in it. */
    List<Xml> all(String name) {
        var found = new ArrayList<Xml>();
        for (Node node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element inner && inner.getTagName().equals(name)) {
                found.add(new Xml(inner));
            }
        }
        return found;
    }

    /** What the first of this name says; empty where there is none. */
    String text(String name) {
        return all(name).stream()
                .findFirst()
                .map(it -> it.element().getTextContent().strip())
                .orElse("");
    }
}
