package io.mainstay.server.migrate.planner;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.NamespaceName;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Plans users, virtual hosts, and access for clients without credentials. A server whose settings
/// require a login never gets such access.
final class LoginPlanner {
    private final MigrationReport report;
    private final SortedMap<String, PlannedUser> users = new TreeMap<>();
    private final Map<String, String> sources = new HashMap<>();
    private final Set<String> vhosts = new TreeSet<>();
    private final Set<String> definedUsers = new HashSet<>();
    private final Set<Middleware> guarded = EnumSet.noneOf(Middleware.class);

    /// The source of the first login of each server.
    private final Map<Middleware, String> withUsers = new EnumMap<>(Middleware.class);

    private final Set<Middleware> withUnreadSettings = EnumSet.noneOf(Middleware.class);
    private final List<MiddlewareClient> anonymous = new ArrayList<>();

    /// @param replacement the name that its replacement must have; empty for any
    private record UnusableLogin(
            Middleware server, String replacement, String name, String source) {}

    private final List<UnusableLogin> unusable = new ArrayList<>();

    LoginPlanner(MigrationReport report) {
        this.report = report;
    }

    /// Records that a server rejects clients without credentials.
    void requireLogin(Middleware server) {
        guarded.add(server);
    }

    /// Records that a server may require a login in a file that was not read.
    void onUnreadSettings(Middleware server) {
        withUnreadSettings.add(server);
    }

    /// Records a user whose permissions come from RabbitMQ's definitions.
    void onDefinedUser(String name) {
        definedUsers.add(name);
    }

    void addClient(MiddlewareClient client) {
        Middleware server = client.server();
        if (server.hasVhosts()) {
            addVhost(client.scope());
        }
        if (client.password().isEmpty()
                || (server.hasVhosts() && isGuest(client.user(), client.password()))) {
            anonymous.add(client);
        } else {
            addUser(
                    server,
                    client.user(),
                    client.password(),
                    server.hasVhosts() ? List.of(client.scope()) : List.of(),
                    client.application());
        }
    }

    static boolean isGuest(String user, String password) {
        return user.equals(AccessLimits.GUEST) && password.equals(AccessLimits.GUEST);
    }

    void addVhost(String name) {
        if (!name.equals("/")) {
            vhosts.add(name);
            report.add(Section.MOVES, "Virtual hosts", name);
        }
    }

    void addUser(
            Middleware server,
            String name,
            String password,
            List<String> ownVhosts,
            String source) {
        withUsers.putIfAbsent(server, source);
        if (password.startsWith("{cipher}")
                || password.matches("ENC\\(.*\\)")
                || !AccessLimits.isValidName(name)
                || name.equals(AccessLimits.GUEST)
                || password.length() > AccessLimits.MAX_PASSWORD_LENGTH) {
            boolean isUsableName =
                    AccessLimits.isValidName(name) && !name.equals(AccessLimits.GUEST);
            unusable.add(new UnusableLogin(server, isUsableName ? name : "", name, source));
            return;
        }
        PlannedUser known =
                users.getOrDefault(name, new PlannedUser(name, password, false, false, List.of()));
        sources.putIfAbsent(name, server.title + " in " + source);
        if (!known.password().equals(password)) {
            report.add(
                    Section.QUESTIONS,
                    "Which password has user '%s'? It has one for all protocols: make them agree, rename one user, or leave a module out with --exclude. The one for %s differs from"
                            .formatted(name, sources.get(name)),
                    server.title + " in " + source);
            return;
        }
        Set<String> granted = new TreeSet<>(known.vhosts());
        granted.addAll(ownVhosts);
        users.put(
                name,
                new PlannedUser(
                        name,
                        password,
                        known.isService() || !server.hasVhosts(),
                        known.hasAccessKey() || server == Middleware.ROCKETMQ,
                        List.copyOf(granted)));
        report.add(Section.MOVES, "User '" + name + "' with its password, for", server.title);
    }

    /// Adds the users of `--login`, after all others, and asks for those that are still missing.
    void addGivenLogins(List<String> logins, Set<Middleware> replaced) {
        for (String login : logins) {
            String[] kind = login.split("=", 2);
            String[] user = kind[kind.length - 1].split(":", 2);
            if (kind.length < 2 || user.length < 2 || user[1].isEmpty()) {
                throw new CliException(ExitCode.USAGE, "--login must be KIND=USER:PASSWORD");
            }
            Middleware server = Middleware.ofOption("--login", kind[0], "");
            if (!replaced.contains(server)) {
                report.add(
                        Section.QUESTIONS,
                        "--login names a server that the plan does not replace",
                        server.title);
                continue;
            }
            unusable.removeIf(
                    each ->
                            each.server() == server
                                    && List.of("", user[0]).contains(each.replacement()));
            List<String> all = Stream.concat(Stream.of("/"), vhosts.stream()).toList();
            addUser(server, user[0], user[1], server.hasVhosts() ? all : List.of(), "--login");
        }
        for (UnusableLogin login : unusable) {
            report.add(
                    Section.QUESTIONS,
                    (login.replacement().isEmpty()
                                    ? "Which user replaces '%s' of %s? That name is not allowed. Pass --login %s=USER:PASSWORD, and give that login to"
                                    : "What is the password of user '%s' of %s? It is encrypted or too long. Pass --login %s=%1$s:PASSWORD. Used by")
                            .formatted(
                                    login.name(),
                                    login.server().title,
                                    login.server().optionName()),
                    login.source());
        }
    }

    List<PlannedUser> users() {
        return users.values().stream()
                .map(
                        user ->
                                definedUsers.contains(user.name())
                                        ? new PlannedUser(
                                                user.name(),
                                                user.password(),
                                                user.isService(),
                                                user.hasAccessKey(),
                                                List.of())
                                        : user)
                .toList();
    }

    List<String> vhosts() {
        return List.copyOf(vhosts);
    }

    /// Returns the namespace of each listener that needs no credentials.
    SortedMap<String, String> anonymousListeners(Set<Middleware> servers) {
        SortedMap<String, String> listeners = new TreeMap<>();
        for (Middleware server : servers) {
            List<MiddlewareClient> clients =
                    anonymous.stream().filter(client -> client.server() == server).toList();
            List<String> namespaces =
                    clients.stream()
                            .map(client -> NamespaceName.ofVhost(client.scope()))
                            .distinct()
                            .toList();
            // RabbitMQ's guest is a user beside the others, and Nacos ignores logins by default.
            boolean admitsBoth =
                    (server == Middleware.RABBITMQ || server == Middleware.NACOS)
                            && !clients.isEmpty();
            if (!guarded.contains(server) && withUsers.containsKey(server) && !admitsBoth) {
                clients.forEach(
                        client ->
                                report.add(
                                        Section.QUESTIONS,
                                        "Does %s need a login? Give one to all its clients, or leave a module out with --exclude. %s has one, unlike"
                                                .formatted(server.title, withUsers.get(server)),
                                        client.application()));
            } else if (guarded.contains(server)
                    || (withUnreadSettings.contains(server) && clients.isEmpty())) {
                requestLogins(clients, "the server requires one");
                if (!withUsers.containsKey(server)
                        && (server != Middleware.RABBITMQ || definedUsers.isEmpty())) {
                    report.add(
                            Section.MANUAL,
                            "%s may require a login, but the project has no password for it. Add a user to the plan with --login %s=USER:PASSWORD"
                                    .formatted(server.title, server.optionName()));
                }
            } else if (namespaces.size() > 1
                    || !namespaces.stream().allMatch(NamespaceName::isValid)) {
                requestLogins(
                        clients,
                        "a node with users admits clients without one to only one namespace, and the virtual host of that name");
            } else {
                listeners.put(
                        server.listener,
                        namespaces.isEmpty() ? NamespaceName.DEFAULT : namespaces.getFirst());
                report.add(
                        Section.MOVES,
                        "Access without credentials, only from this machine, the Compose networks or --open-network",
                        server.title);
            }
        }
        return listeners;
    }

    private void requestLogins(List<MiddlewareClient> clients, String reason) {
        for (MiddlewareClient client : clients) {
            report.add(
                    Section.MANUAL,
                    "Give these applications a login for %s, because %s. --login %s=USER:PASSWORD adds one to the plan"
                            .formatted(client.server().title, reason, client.server().optionName()),
                    client.application());
        }
    }
}
