package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// The children of a znode in the order of their names: an immutable B-tree. A change copies one array of at most [#MOST] references for each level; the rest is
/// shared. A short list is one array.
public abstract sealed class Children {

    /// References in one array.
    static final int MOST = 64;

    public static final Children NONE = new Leaf(new Znode[0]);

    private Children() {}

    /// @param nodes at least one, in the order of their names
    static Children ofSorted(List<Znode> nodes) {
        Znode[] all = nodes.toArray(Znode[]::new);
        Children[] level = new Children[Math.ceilDiv(all.length, MOST)];
        Arrays.setAll(level, i -> new Leaf(piece(all, i)));
        while (level.length > 1) {
            Children[] below = level;
            level = new Children[Math.ceilDiv(below.length, MOST)];
            Arrays.setAll(level, i -> branch(piece(below, i)));
        }
        return level[0];
    }

    private static <T> T[] piece(T[] all, int number) {
        return Arrays.copyOfRange(all, number * MOST, Math.min(all.length, (number + 1) * MOST));
    }

    private static Branch branch(Children[] parts) {
        String[] firsts = new String[parts.length];
        Arrays.setAll(firsts, i -> parts[i].first());
        return new Branch(parts, firsts, count(parts));
    }

    public abstract int size();

    public boolean isEmpty() {
        return size() == 0;
    }

    public @Nullable Znode get(String name) {
        return find(name, 0, name.length());
    }

    /// The child whose name is `path` between `from` and `to`.
    abstract @Nullable Znode find(String path, int from, int to);

    /// In the order of names.
    public abstract void forEach(Consumer<? super Znode> action);

    /// Hands over at most `most` children whose names come after `name`, in order; returns how many.
    public abstract int after(String name, int most, Consumer<? super Znode> action);

    /// With `child` in the place of one of the same name, if there is one.
    Children with(Znode child) {
        Children[] parts = put(child.name(), child);
        return parts.length == 1 ? parts[0] : branch(parts);
    }

    private static int count(Children[] parts) {
        int sum = 0;
        for (Children part : parts) {
            sum += part.size();
        }
        return sum;
    }

    /// Without the child of that name.
    Children without(String name) {
        @Nullable Children rest = remove(name);
        while (rest instanceof Branch branch && branch.parts.length == 1) {
            rest = branch.parts[0];
        }
        return rest == null ? NONE : rest;
    }

    /// One part, or two where one would be too long.
    abstract Children[] put(String name, Znode child);

    /// What is left, of the same height; `null`: nothing.
    abstract @Nullable Children remove(String name);

    /// A name behind all that are before it and not behind any in it.
    abstract String first();

    /// References in its array.
    abstract int width();

    /// One array with what both have: they are neighbours of the same height.
    abstract Children joined(Children next);

    private static int compare(String name, String path, int from, int to) {
        int common = Math.min(name.length(), to - from);
        for (int i = 0; i < common; i++) {
            int difference = name.charAt(i) - path.charAt(from + i);
            if (difference != 0) {
                return difference;
            }
        }
        return name.length() - (to - from);
    }

    private static <T> T[] inserted(T[] all, int at, T one, T[] room) {
        System.arraycopy(all, 0, room, 0, at);
        System.arraycopy(all, at, room, at + 1, all.length - at);
        room[at] = one;
        return room;
    }

    private static <T> T[] appended(T[] one, T[] other) {
        T[] all = Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, all, one.length, other.length);
        return all;
    }

    /// Where a full array of which `at` was the place of the newcomer is cut: names that only grow fill arrays to the end.
    private static int cut(int length, int at) {
        return at == length - 1 ? length - 1 : length / 2;
    }

    private static final class Leaf extends Children {
        private final Znode[] nodes;

        Leaf(Znode[] nodes) {
            this.nodes = nodes;
        }

        /// Its index, or -1 - the one it would have.
        private int index(String path, int from, int to) {
            int low = 0;
            int high = nodes.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                int order = nodes[middle].compareName(path, from, to);
                if (order == 0) {
                    return middle;
                }
                if (order < 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return -1 - low;
        }

        @Override
        public int size() {
            return nodes.length;
        }

        @Override
        @Nullable Znode find(String path, int from, int to) {
            int index = index(path, from, to);
            return index < 0 ? null : nodes[index];
        }

        @Override
        public void forEach(Consumer<? super Znode> action) {
            for (Znode node : nodes) {
                action.accept(node);
            }
        }

        @Override
        public int after(String name, int most, Consumer<? super Znode> action) {
            int index = index(name, 0, name.length());
            int first = index < 0 ? -1 - index : index + 1;
            int end = Math.min(nodes.length, first + most);
            for (int i = first; i < end; i++) {
                action.accept(nodes[i]);
            }
            return Math.max(0, end - first);
        }

        @Override
        Children[] put(String name, Znode child) {
            int index = index(name, 0, name.length());
            if (index >= 0) {
                Znode[] changed = nodes.clone();
                changed[index] = child;
                return new Children[] {new Leaf(changed)};
            }
            int at = -1 - index;
            Znode[] more = inserted(nodes, at, child, new Znode[nodes.length + 1]);
            if (more.length <= MOST) {
                return new Children[] {new Leaf(more)};
            }
            int cut = cut(more.length, at);
            return new Children[] {
                new Leaf(Arrays.copyOfRange(more, 0, cut)),
                new Leaf(Arrays.copyOfRange(more, cut, more.length))
            };
        }

        @Override
        @Nullable Children remove(String name) {
            int index = index(name, 0, name.length());
            if (index < 0) {
                return nodes.length == 0 ? null : this;
            }
            if (nodes.length == 1) {
                return null;
            }
            Znode[] fewer = new Znode[nodes.length - 1];
            System.arraycopy(nodes, 0, fewer, 0, index);
            System.arraycopy(nodes, index + 1, fewer, index, fewer.length - index);
            return new Leaf(fewer);
        }

        @Override
        String first() {
            return nodes[0].name();
        }

        @Override
        int width() {
            return nodes.length;
        }

        @Override
        Children joined(Children next) {
            return new Leaf(appended(nodes, ((Leaf) next).nodes));
        }
    }

    private static final class Branch extends Children {
        private final Children[] parts;

        /// What [#first] says of each part, or said when it came.
        private final String[] firsts;

        private final int size;

        Branch(Children[] parts, String[] firsts, int size) {
            this.parts = parts;
            this.firsts = firsts;
            this.size = size;
        }

        /// The part that has the name, if any has.
        private int index(String path, int from, int to) {
            int low = 1;
            int high = parts.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                if (compare(firsts[middle], path, from, to) <= 0) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return low - 1;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        @Nullable Znode find(String path, int from, int to) {
            return parts[index(path, from, to)].find(path, from, to);
        }

        @Override
        public void forEach(Consumer<? super Znode> action) {
            for (Children part : parts) {
                part.forEach(action);
            }
        }

        @Override
        public int after(String name, int most, Consumer<? super Znode> action) {
            int count = 0;
            for (int i = index(name, 0, name.length()); i < parts.length && count < most; i++) {
                count += parts[i].after(name, most - count, action);
            }
            return count;
        }

        @Override
        Children[] put(String name, Znode child) {
            int index = index(name, 0, name.length());
            Children[] changed = parts[index].put(name, child);
            Children[] now = parts.clone();
            now[index] = changed[0];
            int sizeNow = size - parts[index].size() + count(changed);
            String[] firstsNow = firsts;
            if (index == 0 && name.compareTo(firsts[0]) < 0) {
                firstsNow = firsts.clone();
                firstsNow[0] = name;
            }
            if (changed.length == 1) {
                return new Children[] {new Branch(now, firstsNow, sizeNow)};
            }
            int at = index + 1;
            Children[] more = inserted(now, at, changed[1], new Children[now.length + 1]);
            String[] moreFirsts =
                    inserted(firstsNow, at, changed[1].first(), new String[more.length]);
            if (more.length <= MOST) {
                return new Children[] {new Branch(more, moreFirsts, sizeNow)};
            }
            int cut = cut(more.length, at);
            return new Children[] {
                part(more, moreFirsts, 0, cut), part(more, moreFirsts, cut, more.length)
            };
        }

        private static Branch part(Children[] all, String[] firsts, int from, int to) {
            Children[] its = Arrays.copyOfRange(all, from, to);
            return new Branch(its, Arrays.copyOfRange(firsts, from, to), count(its));
        }

        @Override
        @Nullable Children remove(String name) {
            int index = index(name, 0, name.length());
            @Nullable Children rest = parts[index].remove(name);
            if (rest == null) {
                return parts.length == 1
                        ? null
                        : new Branch(
                                without(parts, index, new Children[parts.length - 1]),
                                without(firsts, index, new String[parts.length - 1]),
                                size - parts[index].size());
            }
            int sizeNow = size - parts[index].size() + rest.size();
            int neighbour = index + 1 < parts.length ? index + 1 : index - 1;
            if (neighbour < 0 || rest.width() + parts[neighbour].width() > MOST / 2) {
                Children[] now = parts.clone();
                now[index] = rest;
                return new Branch(now, firsts, sizeNow);
            }
            Children joined =
                    neighbour > index
                            ? rest.joined(parts[neighbour])
                            : parts[neighbour].joined(rest);
            int second = Math.max(index, neighbour);
            Children[] fewer = without(parts, second, new Children[parts.length - 1]);
            fewer[second - 1] = joined;
            return new Branch(
                    fewer, without(firsts, second, new String[parts.length - 1]), sizeNow);
        }

        private static <T> T[] without(T[] all, int index, T[] room) {
            System.arraycopy(all, 0, room, 0, index);
            System.arraycopy(all, index + 1, room, index, room.length - index);
            return room;
        }

        @Override
        String first() {
            return firsts[0];
        }

        @Override
        int width() {
            return parts.length;
        }

        @Override
        Children joined(Children next) {
            Branch other = (Branch) next;
            return new Branch(
                    appended(parts, other.parts),
                    appended(firsts, other.firsts),
                    size + other.size);
        }
    }
}
