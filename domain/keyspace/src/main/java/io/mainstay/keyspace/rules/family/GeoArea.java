package io.mainstay.keyspace.rules.family;

import java.util.LinkedHashSet;
import java.util.Set;

/// A circle or a box around a point.
///
/// @param halfWidth in meters, like `halfHeight`; both are the radius of a circle
record GeoArea(GeoPoint center, double halfWidth, double halfHeight, boolean isCircle) {
    private static final double HALF_EQUATOR_METERS = 20037726.37;

    /// The center's cell and its neighbours, in the order of Redis's unsorted results.
    private static final int[][] OFFSETS = {
        {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
    };

    /// The scores from `min` up to, but excluding, `max`.
    record ScoreRange(long min, long max) {}

    /// A test without trigonometry. Its margin is far above the rounding error of a distance.
    boolean excludesLatitudeOf(GeoPoint point) {
        double radians = Math.toRadians(Math.abs(point.latitude() - center.latitude()));
        return GeoPoint.EARTH_RADIUS_METERS * radians > halfHeight * 1.001 + 1;
    }

    boolean contains(GeoPoint point, double meters) {
        if (isCircle) {
            return meters <= halfWidth;
        }
        GeoPoint corner = new GeoPoint(center.longitude(), point.latitude());
        return corner.metersTo(center) <= halfHeight && point.metersTo(corner) <= halfWidth;
    }

    /// Returns the cells that cover the area.
    Set<ScoreRange> cells() {
        double height = Math.toDegrees(halfHeight / GeoPoint.EARTH_RADIUS_METERS);
        double farthest = Math.min(90, Math.abs(center.latitude()) + height);
        double width =
                Math.toDegrees(
                        halfWidth
                                / GeoPoint.EARTH_RADIUS_METERS
                                / StrictMath.cos(Math.toRadians(farthest)));
        int bits = estimateBits();
        // Redis takes larger cells next to the antimeridian, which changes the order of its
        // results.
        if (bits > 1
                && Math.abs(center.longitude())
                        > GeoPoint.edge((1L << bits) - 1, GeoPoint.MAX_LONGITUDE, bits)) {
            bits--;
        }
        while (bits > 1
                && !(isCovered(center.longitude(), width, GeoPoint.MAX_LONGITUDE, bits)
                        && isCovered(center.latitude(), height, GeoPoint.MAX_LATITUDE, bits))) {
            bits--;
        }
        long column = GeoPoint.cell(center.longitude(), GeoPoint.MAX_LONGITUDE, bits);
        long row = GeoPoint.cell(center.latitude(), GeoPoint.MAX_LATITUDE, bits);
        long mask = (1L << bits) - 1;
        int shift = 2 * (GeoPoint.BITS - bits);
        Set<ScoreRange> cells = new LinkedHashSet<>();
        for (int[] offset : OFFSETS) {
            long cell = GeoPoint.interleave((column + offset[0]) & mask, (row + offset[1]) & mask);
            cells.add(new ScoreRange(cell << shift, (cell + 1) << shift));
        }
        // A point exactly on the upper limit of an axis has a score beyond all cells.
        cells.add(new ScoreRange(1L << (2 * GeoPoint.BITS), 1L << (2 * GeoPoint.BITS + 2)));
        return cells;
    }

    private int estimateBits() {
        double radius = isCircle ? halfWidth : StrictMath.hypot(halfWidth, halfHeight);
        int doublings = 0;
        while (doublings < Integer.SIZE && Math.scalb(radius, doublings) < HALF_EQUATOR_METERS) {
            doublings++;
        }
        // Cells get narrower towards the poles.
        double latitude = Math.abs(center.latitude());
        return Math.clamp(
                doublings - 1L - (latitude > 66 ? 1 : 0) - (latitude > 80 ? 1 : 0),
                1,
                GeoPoint.BITS);
    }

    private static boolean isCovered(double coordinate, double extent, double max, int bits) {
        long cell = GeoPoint.cell(coordinate, max, bits);
        return GeoPoint.edge(cell - 1, max, bits) <= coordinate - extent
                && GeoPoint.edge(cell + 2, max, bits) >= coordinate + extent;
    }
}
