package io.davit.controller.fleet.session;

import java.util.HexFormat;

/**
 * Text of a host as people may see it: no terminal escapes, no lines that a plan or a log did not
 * write itself (CVE-2012-3867), and no end that never comes.
 */
final class ForeignText {

    private static final int LONGEST_LINE = 4096;
    private static final int LONGEST_LINES = 64 * LONGEST_LINE;

    private ForeignText() {}

    /** One line. */
    static String line(String foreign) {
        return plain(foreign, LONGEST_LINE, false);
    }

    /** Several: line feeds and tabs stay. */
    static String lines(String foreign) {
        return plain(foreign, LONGEST_LINES, true);
    }

    private static String plain(String foreign, int longest, boolean severalLines) {
        var shown = new StringBuilder();
        for (int i = 0; i < foreign.length(); i++) {
            if (shown.length() >= longest) {
                shown.setLength(longest - 1);
                return shown.append('…').toString();
            }
            char c = foreign.charAt(i);
            if (isPlain(c) || (severalLines && (c == '\n' || c == '\t'))) {
                shown.append(c);
            } else {
                shown.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
        }
        return shown.toString();
    }

    /** Neither a control character nor one that ends a line or turns its direction. */
    private static boolean isPlain(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            default -> true;
        };
    }
}
