package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// The children of a znode, sorted by name, as an immutable B-tree. A change copies one array of at
/// most [#MAX_WIDTH] references per level and shares the rest. A short list is a single array.
public abstract sealed class ZnodeChildren {

    /// Max number of references in one array.
    static final int MAX_WIDTH = 64;

    public static final ZnodeChildren NONE = new Leaf(new Znode[0]);

    private ZnodeChildren() {}

    /// @param nodes at least one, sorted by name
    static ZnodeChildren ofSorted(List<Znode> nodes) {
        Znode[] all = nodes.toArray(Znode[]::new);
        ZnodeChildren[] level = new ZnodeChildren[Math.ceilDiv(all.length, MAX_WIDTH)];
        Arrays.setAll(level, i -> new Leaf(chunk(all, i)));
        while (level.length > 1) {
            ZnodeChildren[] below = level;
            level = new ZnodeChildren[Math.ceilDiv(below.length, MAX_WIDTH)];
            Arrays.setAll(level, i -> branch(chunk(below, i)));
        }
        return level[0];
    }

    private static <T> T[] chunk(T[] all, int number) {
        return Arrays.copyOfRange(
                all, number * MAX_WIDTH, Math.min(all.length, (number + 1) * MAX_WIDTH));
    }

    private static Branch branch(ZnodeChildren[] parts) {
        String[] firstKeys = new String[parts.length];
        Arrays.setAll(firstKeys, i -> parts[i].firstKey());
        return new Branch(parts, firstKeys, count(parts));
    }

    public abstract int size();

    public boolean isEmpty() {
        return size() == 0;
    }

    public @Nullable Znode get(String name) {
        return find(name, 0, name.length());
    }

    /// Returns the child whose name is the substring of `path` between `from` and `to`.
    abstract @Nullable Znode find(String path, int from, int to);

    /// Visits the children in name order.
    public abstract void forEach(Consumer<? super Znode> action);

    /// Visits, in order, at most `max` children whose names sort after `name`. Returns how many it
    /// visited.
    public abstract int forEachAfter(String name, int max, Consumer<? super Znode> action);

    /// Returns a copy with `child` added, replacing any child of the same name.
    ZnodeChildren with(Znode child) {
        ZnodeChildren[] parts = put(child.name(), child);
        return parts.length == 1 ? parts[0] : branch(parts);
    }

    private static int count(ZnodeChildren[] parts) {
        int sum = 0;
        for (ZnodeChildren part : parts) {
            sum += part.size();
        }
        return sum;
    }

    /// Returns a copy without the named child.
    ZnodeChildren without(String name) {
        @Nullable ZnodeChildren rest = remove(name);
        while (rest instanceof Branch branch && branch.parts.length == 1) {
            rest = branch.parts[0];
        }
        return rest == null ? NONE : rest;
    }

    /// Returns the updated subtree, or two subtrees if it had to be split.
    abstract ZnodeChildren[] put(String name, Znode child);

    /// Returns the remaining subtree with the same height, or `null` if it is empty.
    abstract @Nullable ZnodeChildren remove(String name);

    /// Returns a separator key: greater than all names in earlier subtrees, and not greater than
    /// any name in this one.
    abstract String firstKey();

    /// Returns the number of references in this B-tree node's array.
    abstract int width();

    /// Merges this B-tree node with its next sibling, which has the same height.
    abstract ZnodeChildren merge(ZnodeChildren next);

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

    private static <T> T[] inserted(T[] all, int at, T one, T[] target) {
        System.arraycopy(all, 0, target, 0, at);
        System.arraycopy(all, at, target, at + 1, all.length - at);
        target[at] = one;
        return target;
    }

    private static <T> T[] appended(T[] one, T[] other) {
        T[] all = Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, all, one.length, other.length);
        return all;
    }

    /// Returns where to split a full array after an insert at `at`. An append splits at the end, so
    /// that increasing names fill the arrays completely.
    private static int splitPoint(int length, int at) {
        return at == length - 1 ? length - 1 : length / 2;
    }

    private static final class Leaf extends ZnodeChildren {
        private final Znode[] nodes;

        Leaf(Znode[] nodes) {
            this.nodes = nodes;
        }

        /// Returns the index of the name, or -1 minus its insertion point.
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
        public int forEachAfter(String name, int max, Consumer<? super Znode> action) {
            int index = index(name, 0, name.length());
            int first = index < 0 ? -1 - index : index + 1;
            int end = Math.min(nodes.length, first + max);
            for (int i = first; i < end; i++) {
                action.accept(nodes[i]);
            }
            return Math.max(0, end - first);
        }

        @Override
        ZnodeChildren[] put(String name, Znode child) {
            int index = index(name, 0, name.length());
            if (index >= 0) {
                Znode[] changed = nodes.clone();
                changed[index] = child;
                return new ZnodeChildren[] {new Leaf(changed)};
            }
            int at = -1 - index;
            Znode[] grown = inserted(nodes, at, child, new Znode[nodes.length + 1]);
            if (grown.length <= MAX_WIDTH) {
                return new ZnodeChildren[] {new Leaf(grown)};
            }
            int split = splitPoint(grown.length, at);
            return new ZnodeChildren[] {
                new Leaf(Arrays.copyOfRange(grown, 0, split)),
                new Leaf(Arrays.copyOfRange(grown, split, grown.length))
            };
        }

        @Override
        @Nullable ZnodeChildren remove(String name) {
            int index = index(name, 0, name.length());
            if (index < 0) {
                return nodes.length == 0 ? null : this;
            }
            if (nodes.length == 1) {
                return null;
            }
            Znode[] shrunk = new Znode[nodes.length - 1];
            System.arraycopy(nodes, 0, shrunk, 0, index);
            System.arraycopy(nodes, index + 1, shrunk, index, shrunk.length - index);
            return new Leaf(shrunk);
        }

        @Override
        String firstKey() {
            return nodes[0].name();
        }

        @Override
        int width() {
            return nodes.length;
        }

        @Override
        ZnodeChildren merge(ZnodeChildren next) {
            return new Leaf(appended(nodes, ((Leaf) next).nodes));
        }
    }

    private static final class Branch extends ZnodeChildren {
        private final ZnodeChildren[] parts;

        /// The [#firstKey] of each part, now or when the part was added.
        private final String[] firstKeys;

        private final int size;

        Branch(ZnodeChildren[] parts, String[] firstKeys, int size) {
            this.parts = parts;
            this.firstKeys = firstKeys;
            this.size = size;
        }

        /// Returns the index of the only part that can contain the name.
        private int index(String path, int from, int to) {
            int low = 1;
            int high = parts.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                if (compare(firstKeys[middle], path, from, to) <= 0) {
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
            for (ZnodeChildren part : parts) {
                part.forEach(action);
            }
        }

        @Override
        public int forEachAfter(String name, int max, Consumer<? super Znode> action) {
            int count = 0;
            for (int i = index(name, 0, name.length()); i < parts.length && count < max; i++) {
                count += parts[i].forEachAfter(name, max - count, action);
            }
            return count;
        }

        @Override
        ZnodeChildren[] put(String name, Znode child) {
            int index = index(name, 0, name.length());
            ZnodeChildren[] changed = parts[index].put(name, child);
            ZnodeChildren[] newParts = parts.clone();
            newParts[index] = changed[0];
            int newSize = size - parts[index].size() + count(changed);
            String[] newFirstKeys = firstKeys;
            if (index == 0 && name.compareTo(firstKeys[0]) < 0) {
                newFirstKeys = firstKeys.clone();
                newFirstKeys[0] = name;
            }
            if (changed.length == 1) {
                return new ZnodeChildren[] {new Branch(newParts, newFirstKeys, newSize)};
            }
            int at = index + 1;
            ZnodeChildren[] grown =
                    inserted(newParts, at, changed[1], new ZnodeChildren[newParts.length + 1]);
            String[] grownFirstKeys =
                    inserted(newFirstKeys, at, changed[1].firstKey(), new String[grown.length]);
            if (grown.length <= MAX_WIDTH) {
                return new ZnodeChildren[] {new Branch(grown, grownFirstKeys, newSize)};
            }
            int split = splitPoint(grown.length, at);
            return new ZnodeChildren[] {
                part(grown, grownFirstKeys, 0, split),
                part(grown, grownFirstKeys, split, grown.length)
            };
        }

        private static Branch part(ZnodeChildren[] all, String[] firstKeys, int from, int to) {
            ZnodeChildren[] slice = Arrays.copyOfRange(all, from, to);
            return new Branch(slice, Arrays.copyOfRange(firstKeys, from, to), count(slice));
        }

        @Override
        @Nullable ZnodeChildren remove(String name) {
            int index = index(name, 0, name.length());
            @Nullable ZnodeChildren rest = parts[index].remove(name);
            if (rest == null) {
                return parts.length == 1
                        ? null
                        : new Branch(
                                without(parts, index, new ZnodeChildren[parts.length - 1]),
                                without(firstKeys, index, new String[parts.length - 1]),
                                size - parts[index].size());
            }
            int newSize = size - parts[index].size() + rest.size();
            int neighbour = index + 1 < parts.length ? index + 1 : index - 1;
            if (neighbour < 0 || rest.width() + parts[neighbour].width() > MAX_WIDTH / 2) {
                ZnodeChildren[] newParts = parts.clone();
                newParts[index] = rest;
                return new Branch(newParts, firstKeys, newSize);
            }
            ZnodeChildren merged =
                    neighbour > index ? rest.merge(parts[neighbour]) : parts[neighbour].merge(rest);
            int second = Math.max(index, neighbour);
            ZnodeChildren[] shrunk = without(parts, second, new ZnodeChildren[parts.length - 1]);
            shrunk[second - 1] = merged;
            return new Branch(
                    shrunk, without(firstKeys, second, new String[parts.length - 1]), newSize);
        }

        private static <T> T[] without(T[] all, int index, T[] target) {
            System.arraycopy(all, 0, target, 0, index);
            System.arraycopy(all, index + 1, target, index, target.length - index);
            return target;
        }

        @Override
        String firstKey() {
            return firstKeys[0];
        }

        @Override
        int width() {
            return parts.length;
        }

        @Override
        ZnodeChildren merge(ZnodeChildren next) {
            Branch other = (Branch) next;
            return new Branch(
                    appended(parts, other.parts),
                    appended(firstKeys, other.firstKeys),
                    size + other.size);
        }
    }
}
