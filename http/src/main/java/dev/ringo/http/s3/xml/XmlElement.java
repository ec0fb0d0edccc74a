package dev.ringo.http.s3.xml;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * An element of a request body, identified by its local name. Every method throws a {@link
 * MalformedXmlException} if the document does not have the shape that it expects.
 */
public final class XmlElement {

  private static final int MAX_DEPTH = 8;

  /** Enough for 10,000 parts, each with its number, ETag and checksums. */
  private static final int MAX_ELEMENTS = 100_000;

  private static final int MAX_ATTRIBUTES = 16;

  private final String name;
  private final StringBuilder text = new StringBuilder(0);
  private final List<XmlElement> children = new ArrayList<>();

  private XmlElement(String name) {
    this.name = name;
  }

  /**
   * Parses a document and returns its root. A document type declaration is refused, so no entity is
   * ever fetched or expanded.
   */
  public static XmlElement parse(byte[] body, String rootName) {
    TreeBuilder tree = new TreeBuilder();
    try {
      newParser().parse(new ByteArrayInputStream(body), tree);
    } catch (SAXException | IOException e) {
      throw new MalformedXmlException("The body is not valid XML: " + e.getMessage());
    }
    return tree.document.requiredChild(rootName);
  }

  private static SAXParser newParser() {
    try {
      SAXParserFactory factory = SAXParserFactory.newDefaultNSInstance();
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      SAXParser parser = factory.newSAXParser();
      parser.setProperty("jdk.xml.elementAttributeLimit", Integer.toString(MAX_ATTRIBUTES));
      // Newer JDKs count predefined entities such as &amp; against these. The body is bounded.
      parser.setProperty("jdk.xml.maxGeneralEntitySizeLimit", "0");
      parser.setProperty("jdk.xml.totalEntitySizeLimit", "0");
      return parser;
    } catch (ParserConfigurationException | SAXException e) {
      throw new IllegalStateException("the JDK's XML parser cannot be secured", e);
    }
  }

  /** Checks that this element has no text, and only children with these names. Returns it. */
  public XmlElement allow(String... names) {
    if (!text.toString().isBlank()) {
      throw new MalformedXmlException(name + " must not contain text.");
    }
    List<String> allowed = List.of(names);
    for (XmlElement child : children) {
      if (!allowed.contains(child.name)) {
        throw new MalformedXmlException(name + " must not contain " + child.name + ".");
      }
    }
    return this;
  }

  /** Returns the children with a name, in document order. */
  public List<XmlElement> children(String childName) {
    return children.stream().filter(child -> child.name.equals(childName)).toList();
  }

  /** Returns a child that may occur at most once. */
  public Optional<XmlElement> child(String childName) {
    List<XmlElement> matches = children(childName);
    if (matches.size() > 1) {
      throw new MalformedXmlException(name + " must not contain " + childName + " twice.");
    }
    return matches.stream().findFirst();
  }

  /** Returns a child that must occur exactly once. */
  public XmlElement requiredChild(String childName) {
    return child(childName)
        .orElseThrow(() -> new MalformedXmlException(name + " must contain " + childName + "."));
  }

  /** Returns the text of an element without children. Whitespace is kept, as keys may have it. */
  public String text() {
    if (!children.isEmpty()) {
      throw new MalformedXmlException(name + " must contain only text.");
    }
    return text.toString();
  }

  /** Returns the text of a child that may occur at most once. */
  public Optional<String> text(String childName) {
    return child(childName).map(child -> child.text());
  }

  /** Returns the text of a child that must occur exactly once. */
  public String requiredText(String childName) {
    return requiredChild(childName).text();
  }

  /** Returns the non-negative integer in a child that may occur at most once. */
  public Optional<Long> number(String childName) {
    Optional<String> digits = text(childName).map(String::strip);
    if (!digits.orElse("0").matches("[0-9]{1,18}")) {
      throw new MalformedXmlException(childName + " must be a non-negative integer.");
    }
    return digits.map(Long::valueOf);
  }

  private static final class TreeBuilder extends DefaultHandler {

    private final XmlElement document = new XmlElement("The body");
    private final Deque<XmlElement> open = new ArrayDeque<>(List.of(document));
    private int elements;

    @Override
    public void startElement(String uri, String localName, String qName, Attributes attributes) {
      if (open.size() > MAX_DEPTH || ++elements > MAX_ELEMENTS) {
        throw new MalformedXmlException("The body has too many elements, or is nested too deeply.");
      }
      XmlElement element = new XmlElement(localName);
      open.element().children.add(element);
      open.push(element);
    }

    @Override
    public void characters(char[] characters, int start, int length) {
      open.element().text.append(characters, start, length);
    }

    @Override
    public void endElement(String uri, String localName, String qName) {
      open.pop();
    }
  }
}
