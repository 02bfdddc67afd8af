package io.mainstay.access.state;

import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.LoginView;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.PersistentMap;
import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/// Stores the role mappings and the logins, in `meta`. Confined to its apply thread, except [#view] and [#heapBytes].
public final class LoginMachine extends SmallMachine<LoginCommand, Result<Long>> {
    public static final int MAX_LOGINS = 20_000;

    /// A further session replaces the user's oldest one.
    public static final int MAX_SESSIONS_PER_USER = 200;

    private static final int ITEM_BYTES = 200;
    private static final FieldCodec<StoredLogin> LOGIN = FieldCodec.of(StoredLogin.class);
    private static final Comparator<StoredLogin> OLDEST_FIRST =
            Comparator.comparingLong(StoredLogin::endsAtMs).thenComparing(StoredLogin::id);

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private PersistentMap<String, RoleMapping> mappings = PersistentMap.empty();
    private PersistentMap<String, StoredLogin> logins = PersistentMap.empty();
    private long revision;
    private volatile long heapBytes;
    private volatile LoginView view = LoginView.EMPTY;

    public LoginMachine() {
        super(MachineId.LOGINS, LoginCommand.CODEC);
    }

    public LoginView view() {
        return view;
    }

    public long heapBytes() {
        return heapBytes;
    }

    /// Registers a listener that runs on the apply thread when a view has a new revision.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public Applied<Result<Long>> apply(long offset, long timeMs, LoginCommand command) {
        return Applied.of(
                switch (command) {
                    case LoginCommand.PutMapping put -> putMapping(offset, put);
                    case LoginCommand.RemoveMapping(String subject) ->
                            mappings.get(subject) == null
                                    ? notFound("role mapping " + subject)
                                    : setMapping(offset, subject, null);
                    case LoginCommand.PutLogin(StoredLogin login) ->
                            putLogin(offset, dated(login, timeMs));
                    case LoginCommand.ReplaceLogin replace -> replaceLogin(offset, timeMs, replace);
                    case LoginCommand.RemoveLogin(String id) -> setLogin(offset, id, null);
                    case LoginCommand.ExtendLogin(String id, long endsAtMs) ->
                            logins.get(id) instanceof StoredLogin old
                                    ? setLogin(
                                            offset,
                                            id,
                                            old.withLifetime(
                                                    old.createdMs(),
                                                    Math.max(old.endsAtMs(), endsAtMs)))
                                    : notFound("login");
                    case LoginCommand.RemoveAllLogins _ -> {
                        logins.keys().forEach(id -> setLogin(offset, id, null));
                        yield new Result.Applied<>(offset);
                    }
                });
    }

    private Result<Long> replaceLogin(long offset, long timeMs, LoginCommand.ReplaceLogin replace) {
        StoredLogin old = logins.get(replace.id());
        if (old == null || old.recheckAtMs() != replace.recheckAtMs()) {
            return new Result.Rejected<>(Result.Kind.CONFLICT, "the login has changed");
        }
        return setLogin(
                offset,
                old.id(),
                replace.next() instanceof StoredLogin next ? dated(next, timeMs) : null);
    }

    /// A login that has expired is not continued, so its connections and tokens stay invalid.
    private StoredLogin dated(StoredLogin login, long timeMs) {
        StoredLogin old = logins.get(login.id());
        return old != null && timeMs < old.expiresAtMs()
                ? login.withLifetime(old.createdMs(), Math.max(old.endsAtMs(), login.endsAtMs()))
                : login.withLifetime(timeMs, login.endsAtMs());
    }

    private static Result<Long> notFound(String description) {
        return new Result.Rejected<>(Result.Kind.NOT_FOUND, description + " not found");
    }

    private static Result<Long> limitReached(int limit, String noun) {
        return new Result.Rejected<>(
                Result.Kind.LIMIT, "the limit of " + limit + " " + noun + " is reached");
    }

    private Result<Long> putMapping(long offset, LoginCommand.PutMapping put) {
        String subject = put.mapping().subject();
        RoleMapping old = mappings.get(subject);
        Result<Long> rejection =
                put.condition().check(RoleMapping.CODEC, old, "role mapping " + subject);
        if (rejection != null) {
            return rejection;
        }
        return old == null && mappings.size() >= RoleMapping.MAX_MAPPINGS
                ? limitReached(RoleMapping.MAX_MAPPINGS, "role mappings")
                : setMapping(offset, subject, put.mapping());
    }

    private Result<Long> setMapping(long offset, String subject, @Nullable RoleMapping mapping) {
        heapBytes = heapBytes + sizeOf(mapping) - sizeOf(mappings.get(subject));
        mappings = mapping == null ? mappings.without(subject) : mappings.with(subject, mapping);
        revision = offset;
        return new Result.Applied<>(offset);
    }

    private Result<Long> putLogin(long offset, StoredLogin login) {
        if (logins.get(login.id()) == null) {
            List<StoredLogin> sessions = login.isSession() ? sessionsOf(login.user()) : List.of();
            if (sessions.size() >= MAX_SESSIONS_PER_USER) {
                setLogin(offset, Collections.min(sessions, OLDEST_FIRST).id(), null);
            } else if (logins.size() >= MAX_LOGINS) {
                return limitReached(MAX_LOGINS, "sessions and LDAP users");
            }
        }
        return setLogin(offset, login.id(), login);
    }

    private List<StoredLogin> sessionsOf(String user) {
        return logins.values().stream()
                .filter(login -> login.isSession() && login.user().equals(user))
                .toList();
    }

    private Result<Long> setLogin(long offset, String id, @Nullable StoredLogin login) {
        StoredLogin old = logins.get(id);
        heapBytes = heapBytes + sizeOf(login) - sizeOf(old);
        logins = login == null ? logins.without(id) : logins.with(id, login);
        // A new revision makes every connection recheck its user, so a mere renewal has none.
        if (old != null
                && old.isExternal()
                && (login == null
                        || login.createdMs() != old.createdMs()
                        || !login.subjects().equals(old.subjects()))) {
            revision = offset;
        }
        return new Result.Applied<>(offset);
    }

    private static long sizeOf(@Nullable RoleMapping mapping) {
        return mapping == null
                ? 0
                : ITEM_BYTES
                        + sizeOf(List.of(mapping.subject(), mapping.home()))
                        + sizeOf(mapping.namespaces())
                        + sizeOf(mapping.vhosts());
    }

    private static long sizeOf(@Nullable StoredLogin login) {
        return login == null
                ? 0
                : ITEM_BYTES
                        + sizeOf(
                                List.of(
                                        login.id(),
                                        login.user(),
                                        login.userStamp(),
                                        login.renewal()))
                        + sizeOf(login.subjects());
    }

    private static long sizeOf(List<String> texts) {
        return texts.stream().mapToLong(HeapSize::of).sum();
    }

    @Override
    public void publish(long appliedOffset) {
        boolean isNewRevision = revision != view.revision();
        view = new LoginView(revision, mappings, logins);
        if (isNewRevision) {
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        FieldCodec.LONG.write(out, revision);
        write(out, RoleMapping.CODEC, mappings, endOfItem);
        write(out, LOGIN, logins, endOfItem);
    }

    private static <V> void write(
            FieldWriter out,
            FieldCodec<V> codec,
            PersistentMap<String, V> items,
            Runnable endOfItem) {
        for (String key : items.keys().stream().sorted().toList()) {
            out.flag(true);
            codec.write(out, Objects.requireNonNull(items.get(key)));
            endOfItem.run();
        }
        out.flag(false);
    }

    @Override
    protected void read(FieldReader in) {
        long storedRevision = FieldCodec.LONG.read(in);
        mappings = PersistentMap.empty();
        logins = PersistentMap.empty();
        heapBytes = 0;
        while (in.flag()) {
            RoleMapping mapping = RoleMapping.CODEC.read(in);
            setMapping(storedRevision, mapping.subject(), mapping);
        }
        while (in.flag()) {
            StoredLogin login = LOGIN.read(in);
            setLogin(storedRevision, login.id(), login);
        }
        revision = storedRevision;
    }
}
