package io.venation.bench.internal.measure;

import java.util.Locale;

/**
 * Writes an SVG image. Attributes are pairs of a name and a value. Chart libraries measure text with AWT, which needs fonts
 * that a server may lack.
 */
public final class Svg {
    private final StringBuilder xml = new StringBuilder();

    public Svg(final int width, final int height, final Object... attributes) {
        xml.append("<svg");
        append("xmlns", "http://www.w3.org/2000/svg", "viewBox", "0 0 " + width + ' ' + height);
        append(attributes).append('>');
    }

    /** Starts an image with the font of all charts. */
    public static Svg chart(final int width, final int height) {
        return new Svg(width, height, "font-family", "sans-serif", "font-size", 11);
    }

    /** Adds an element without content. */
    public void shape(final String name, final Object... attributes) {
        xml.append('<').append(name);
        append(attributes).append("/>");
    }

    public void rectangle(
            final double x, final double y, final double width, final double height, final String colour) {
        shape("rect", "x", x, "y", y, "width", width, "height", height, "fill", colour);
    }

    public void line(final double x1, final double y1, final double x2, final double y2, final String colour) {
        shape("line", "x1", x1, "y1", y1, "x2", x2, "y2", y2, "stroke", colour);
    }

    /** Adds a text. Its anchor is {@code start}, {@code middle} or {@code end}. */
    public void text(
            final double x, final double y, final String anchor, final String text, final Object... attributes) {
        xml.append("\n<text");
        append("x", x, "y", y, "text-anchor", anchor);
        append(attributes).append('>').append(escape(text)).append("</text>");
    }

    private StringBuilder append(final Object... attributes) {
        for (int i = 0; i < attributes.length; i += 2) {
            final Object value = attributes[i + 1];
            final String text = value instanceof final Double number ? number(number) : escape(value.toString());
            xml.append(' ').append(attributes[i]).append("=\"").append(text).append('"');
        }
        return xml;
    }

    private static String escape(final String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** Formats a number with at most two decimals and without trailing zeros. */
    public static String number(final double value) {
        return String.format(Locale.ROOT, "%.2f", value).replaceFirst("\\.?0+$", "");
    }

    /** Returns the image as an element of an HTML page. */
    public String element() {
        return xml + "</svg>";
    }

    /** Returns the image as the content of a file. */
    public String document() {
        return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>" + element();
    }
}
