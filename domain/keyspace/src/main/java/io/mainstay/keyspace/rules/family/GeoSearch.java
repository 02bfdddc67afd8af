package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;
import static io.mainstay.keyspace.api.KeyPositions.FIRST_TWO;

import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.SortedSetValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/// One run of GEOSEARCH, GEOSEARCHSTORE or a variant of GEORADIUS.
final class GeoSearch {
    private record Hit(ScoredMember member, double distance) {}

    private final Execution execution;
    private final Arguments args;
    private final SortedSetValue set;
    private final boolean isSearch;
    private final boolean mayStore;
    private final Set<String> flags = new HashSet<>();
    private GeoPoint center = new GeoPoint(0, 0);
    private double halfWidth;
    private double halfHeight;
    private double unit = 1;
    private String origin = "";
    private String shape = "";
    private String order = "";
    private long count = Long.MAX_VALUE;
    private byte @Nullable [] target;
    private boolean storesDistance;

    /// The next argument.
    private int at;

    static void register(CommandTable table) {
        CommandHandler run = (execution, args) -> new GeoSearch(execution, args).run();
        table.add("geosearch", -7, FIRST, run);
        table.add("geosearchstore", -8, FIRST_TWO, run, WRITE, DENY_OOM);
        table.add("georadius", -6, KeyPositions.GEO_RADIUS, run, WRITE, DENY_OOM);
        table.add("georadiusbymember", -5, KeyPositions.GEO_RADIUS, run, WRITE, DENY_OOM);
        table.add("georadius_ro", -6, FIRST, run);
        table.add("georadiusbymember_ro", -5, FIRST, run);
    }

    private GeoSearch(Execution execution, Arguments args) {
        this.execution = execution;
        this.args = args;
        isSearch = args.name().startsWith("geosearch");
        mayStore = !isSearch && !args.name().endsWith("_ro");
        target = args.name().equals("geosearchstore") ? args.key() : null;
        at = target == null ? 2 : 3;
        set = execution.get(args.bytes(at - 1), SortedSetValue.EMPTY);
    }

    private Reply run() {
        if (!isSearch) {
            parseOrigin(args.name().contains("bymember") ? "FROMMEMBER" : "FROMLONLAT");
            if (set.size() == 0 && origin.equals("FROMMEMBER")) {
                at += 2;
            } else {
                parseShape("BYRADIUS");
            }
        }
        while (args.has(at)) {
            parseOption(args.option(at++));
        }
        validate();
        List<Hit> hits = search();
        if (!order.isEmpty() || (flags.contains("COUNT") && !flags.contains("ANY"))) {
            Comparator<Hit> nearest = Comparator.comparingDouble(Hit::distance);
            hits.sort(order.equals("DESC") ? nearest.reversed() : nearest);
        }
        hits = hits.subList(0, (int) Math.min(count, hits.size()));
        execution.budget().chargeWrites(hits.size());
        if (target == null) {
            boolean hasDetails = hasDetails();
            return Replies.array(hits, hit -> reply(hit, hasDetails));
        }
        execution.store(
                target,
                SortedSetValue.of(
                        hits.stream()
                                .map(
                                        hit ->
                                                storesDistance
                                                        ? new ScoredMember(hit.member, hit.distance)
                                                        : hit.member)
                                .sorted()
                                .toList()),
                isSearch ? "geosearchstore" : "georadiusstore");
        return Reply.of(hits.size());
    }

    private void parseOption(String option) {
        flags.add(option);
        switch (option) {
            case "WITHDIST", "WITHHASH", "WITHCOORD", "ANY" -> {}
            case "ASC", "DESC" -> order = option;
            case "COUNT" -> {
                count = args.integer(at++);
                require(count > 0, "COUNT must be > 0");
            }
            case "STORE", "STOREDIST" -> {
                storesDistance = option.equals("STOREDIST");
                requireSyntax(mayStore || (storesDistance && target != null));
                target = mayStore ? args.bytes(at++) : target;
            }
            case "FROMMEMBER", "FROMLONLAT" -> {
                requireSyntax(isSearch && (origin.isEmpty() || origin.equals(option)));
                parseOrigin(option);
            }
            case "BYRADIUS", "BYBOX" -> {
                requireSyntax(isSearch && (shape.isEmpty() || shape.equals(option)));
                parseShape(option);
            }
            default -> throw CommandException.syntax();
        }
    }

    private void parseOrigin(String option) {
        origin = option;
        if (option.equals("FROMLONLAT")) {
            center = GeoPoint.parse(args, at);
            at += 2;
        } else if (GeoCommands.find(execution, set, args.bytes(at++)) instanceof GeoPoint found) {
            center = found;
        } else {
            require(set.size() == 0, "could not decode requested zset member");
        }
    }

    private void parseShape(String option) {
        shape = option;
        if (option.equals("BYRADIUS")) {
            halfWidth = args.real(at++, "need numeric radius");
            halfHeight = halfWidth;
            require(halfWidth >= 0, "radius cannot be negative");
        } else {
            halfWidth = args.real(at++, "need numeric width") / 2;
            halfHeight = args.real(at++, "need numeric height") / 2;
            require(halfWidth >= 0 && halfHeight >= 0, "height or width cannot be negative");
        }
        unit = GeoCommands.metersPerUnit(args, at++);
    }

    private void validate() {
        require(
                target == null || !hasDetails(),
                (isSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                        + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        require(
                !origin.isEmpty(),
                "exactly one of FROMMEMBER or FROMLONLAT can be specified for " + args.text(0));
        require(
                !isSearch || !shape.isEmpty(),
                "exactly one of BYRADIUS and BYBOX can be specified for " + args.text(0));
        require(
                !flags.contains("ANY") || flags.contains("COUNT"),
                "the ANY argument requires COUNT argument");
    }

    private boolean hasDetails() {
        return flags.contains("WITHDIST")
                || flags.contains("WITHHASH")
                || flags.contains("WITHCOORD");
    }

    private List<Hit> search() {
        GeoArea area =
                new GeoArea(center, halfWidth * unit, halfHeight * unit, !shape.equals("BYBOX"));
        long enough = flags.contains("ANY") ? count : Long.MAX_VALUE;
        List<Hit> hits = new ArrayList<>();
        for (GeoArea.ScoreRange cell : area.cells()) {
            execution.budget().chargeReads(2);
            int end = set.byRank().countWhile(member -> member.score() < (double) cell.max());
            int start = set.byRank().countWhile(member -> member.score() < (double) cell.min());
            Iterator<ScoredMember> members = set.byRank().subList(start, end).iterator();
            while (members.hasNext() && hits.size() < enough) {
                execution.budget().chargeReads(2);
                ScoredMember member = members.next();
                GeoPoint point = GeoPoint.ofScore(member.score());
                if (area.excludesLatitudeOf(point)) {
                    continue;
                }
                double meters = center.metersTo(point);
                if (area.contains(point, meters)) {
                    hits.add(new Hit(member, meters / unit));
                }
            }
        }
        return hits;
    }

    private Reply reply(Hit hit, boolean hasDetails) {
        if (!hasDetails) {
            return Reply.bulk(hit.member.key());
        }
        List<Reply> parts = new ArrayList<>(List.of(Reply.bulk(hit.member.key())));
        if (flags.contains("WITHDIST")) {
            parts.add(Reply.bulk(GeoPoint.fixed(hit.distance, 4)));
        }
        if (flags.contains("WITHHASH")) {
            parts.add(Reply.of((long) hit.member.score()));
        }
        if (flags.contains("WITHCOORD")) {
            parts.add(GeoPoint.ofScore(hit.member.score()).toReply(execution.isResp3()));
        }
        return new Reply.Array(parts);
    }

    private static void requireSyntax(boolean isValid) {
        if (!isValid) {
            throw CommandException.syntax();
        }
    }

    private static void require(boolean isValid, String error) {
        if (!isValid) {
            throw CommandException.of(error);
        }
    }
}
