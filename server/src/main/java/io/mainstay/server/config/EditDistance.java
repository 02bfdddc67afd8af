package io.mainstay.server.config;

/// Counts the insertions, deletions, substitutions and adjacent transpositions between two words
/// (optimal string alignment distance), for "did you mean" hints.
final class EditDistance {

    /// A step looks back two rows, so older ones are reused.
    private static final int ROWS = 3;

    private EditDistance() {}

    static int between(String a, String b) {
        int[][] cost = new int[ROWS][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                cost[i % ROWS][j] = i == 0 || j == 0 ? i + j : step(cost, a, b, i, j);
            }
        }
        return cost[a.length() % ROWS][b.length()];
    }

    private static int step(int[][] cost, String a, String b, int i, int j) {
        int replaced = cost[(i - 1) % ROWS][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int best = Math.min(replaced, 1 + Math.min(cost[(i - 1) % ROWS][j], cost[i % ROWS][j - 1]));
        boolean swapped =
                i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1);
        return swapped ? Math.min(best, cost[(i - 2) % ROWS][j - 2] + 1) : best;
    }
}
