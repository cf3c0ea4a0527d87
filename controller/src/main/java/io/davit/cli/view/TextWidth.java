package io.davit.cli.view;

/**
 * How many columns of a terminal a text takes: wide East Asian characters and pictographs two,
 * combining marks and joiners none, all else one (Unicode's UAX #11, as wcwidth does it; characters
 * of ambiguous width count as one).
 */
public final class TextWidth {

    /** First and last character of each wide range, other than emoji. */
    private static final int[][] WIDE = {
        {0x1100, 0x115f},
        {0x2329, 0x232a},
        {0x2e80, 0x303e},
        {0x3041, 0x4dbf},
        {0x4e00, 0xa4cf},
        {0xa960, 0xa97f},
        {0xac00, 0xd7a3},
        {0xf900, 0xfaff},
        {0xfe10, 0xfe19},
        {0xfe30, 0xfe6f},
        {0xff00, 0xff60},
        {0xffe0, 0xffe6},
        {0x16fe0, 0x18dff},
        {0x1aff0, 0x1b2ff},
        {0x1f200, 0x1f2ff},
        {0x1fa70, 0x1faff},
        {0x20000, 0x3fffd},
    };

    private TextWidth() {}

    /** Columns of a text without control characters. */
    public static int of(String text) {
        return text.codePoints().map(TextWidth::of).sum();
    }

    private static int of(int character) {
        if (character < 0x300) {
            return character == 0xad ? 0 : 1;
        }
        return switch (Character.getType(character)) {
            case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK, Character.FORMAT -> 0;
            default -> character >= 0x1160 && character <= 0x11ff ? 0 : isWide(character) ? 2 : 1;
        };
    }

    private static boolean isWide(int character) {
        for (int[] range : WIDE) {
            if (character >= range[0] && character <= range[1]) {
                return true;
            }
        }
        // A flag is a pair of regional indicators, which take one column each.
        boolean regionalIndicator = character >= 0x1f1e6 && character <= 0x1f1ff;
        return Character.isEmojiPresentation(character) && !regionalIndicator;
    }

    /** The text in at most so many columns; what is cut off is shown by an ellipsis. */
    public static String cut(String text, int columns) {
        if (of(text) <= columns) {
            return text;
        }
        var kept = new StringBuilder();
        int taken = 0;
        for (int at = 0; at < text.length(); ) {
            int character = text.codePointAt(at);
            int width = of(character);
            if (taken + width > columns - 1) {
                break;
            }
            kept.appendCodePoint(character);
            taken += width;
            at += Character.charCount(character);
        }
        return columns <= 0 ? "" : kept.append('…').toString();
    }

    /** The text, filled up with spaces. */
    static String pad(String text, int columns) {
        return text + " ".repeat(Math.max(0, columns - of(text)));
    }
}
