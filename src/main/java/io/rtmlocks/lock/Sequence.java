// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A list of distinct elements, each of which can be marked. Inserting, removing, and converting between an element and its index, among all
 * or among the marked ones, take amortized logarithmic time.
 *
 * <p>The nodes form a ring for iteration, and a splay tree that counts the nodes and marks below each. An operation rotates its node to the
 * root, so even a lookup changes the tree, but it does not disturb an iterator.
 */
final class Sequence<T> implements Iterable<T> {

    private final Map<T, Node<T>> nodes = new HashMap<>(2);

    /** Follows the last element, so that every element has a successor. */
    private final Node<T> end = new Node<>(null);

    private Node<T> root = end;

    private static final class Node<T> {
        final @Nullable T element;
        Node<T> previous = this;
        Node<T> next = this;
        boolean isMarked;

        @Nullable
        Node<T> parent;

        @Nullable
        Node<T> left;

        @Nullable
        Node<T> right;

        // Of the subtree, including this node.
        int size = 1;
        int marks;

        Node(@Nullable T element) {
            this.element = element;
        }

        void setChildren(@Nullable Node<T> newLeft, @Nullable Node<T> newRight) {
            left = newLeft;
            right = newRight;
            size = sizeOf(left) + 1 + sizeOf(right);
            marks = marksOf(left) + (isMarked ? 1 : 0) + marksOf(right);
            if (left != null) {
                left.parent = this;
            }
            if (right != null) {
                right.parent = this;
            }
        }
    }

    private static int sizeOf(@Nullable Node<?> subtree) {
        return subtree == null ? 0 : subtree.size;
    }

    private static int marksOf(@Nullable Node<?> subtree) {
        return subtree == null ? 0 : subtree.marks;
    }

    int size() {
        return nodes.size();
    }

    int markedCount() {
        return root.marks;
    }

    boolean contains(T element) {
        return nodes.containsKey(element);
    }

    /**
     * Inserts an element that is not in the list yet, without a mark.
     *
     * @param next null to append it
     */
    void addBefore(T element, @Nullable T next) {
        Node<T> successor = splay(next == null ? end : nodeOf(next));
        Node<T> node = new Node<>(element);
        nodes.put(element, node);
        node.previous = successor.previous;
        node.next = successor;
        node.previous.next = node;
        successor.previous = node;

        node.setChildren(successor.left, null);
        successor.setChildren(node, successor.right);
    }

    void remove(T element) {
        Node<T> node = splay(nodeOf(element));
        nodes.remove(element);
        node.previous.next = node.next;
        node.next.previous = node.previous;

        // The successor is the first node of the right subtree, so it has no left child once it is the root of that
        // subtree.
        requireNonNull(node.right).parent = null;
        Node<T> successor = splay(node.next);
        successor.setChildren(node.left, successor.right);
    }

    void setMarked(T element, boolean isMarked) {
        Node<T> node = splay(nodeOf(element));
        node.isMarked = isMarked;
        node.setChildren(node.left, node.right);
    }

    /** @return null after the last element */
    @Nullable
    T after(T element) {
        return nodeOf(element).next.element;
    }

    int indexOf(T element) {
        return sizeOf(splay(nodeOf(element)).left);
    }

    /** @return the index among the marked elements, -1 if the element is not marked */
    int markedIndexOf(T element) {
        Node<T> node = splay(nodeOf(element));
        return node.isMarked ? marksOf(node.left) : -1;
    }

    T get(int index) {
        return find(index, Sequence::sizeOf);
    }

    /** @param index among the marked elements */
    T getMarked(int index) {
        return find(index, Sequence::marksOf);
    }

    private T find(int index, ToIntFunction<@Nullable Node<?>> countOf) {
        Node<T> node = root;
        for (int rest = index; ; ) {
            int upToNode = countOf.applyAsInt(node) - countOf.applyAsInt(node.right);
            if (rest < countOf.applyAsInt(node.left)) {
                node = requireNonNull(node.left);
            } else if (rest >= upToNode) {
                rest -= upToNode;
                node = requireNonNull(node.right);
            } else {
                return requireNonNull(splay(node).element);
            }
        }
    }

    private Node<T> nodeOf(T element) {
        return requireNonNull(nodes.get(element), "not in this sequence");
    }

    /** Makes the node the root, and roughly halves the depth of the nodes on its way. */
    private Node<T> splay(Node<T> node) {
        for (Node<T> parent = node.parent; parent != null; parent = node.parent) {
            Node<T> grandparent = parent.parent;
            if (grandparent != null) {
                boolean isInLine = (grandparent.left == parent) == (parent.left == node);
                rotateUp(isInLine ? parent : node);
            }
            rotateUp(node);
        }
        root = node;
        return node;
    }

    private void rotateUp(Node<T> node) {
        Node<T> parent = requireNonNull(node.parent);
        Node<T> grandparent = parent.parent;
        if (parent.left == node) {
            parent.setChildren(node.right, parent.right);
            node.setChildren(node.left, parent);
        } else {
            parent.setChildren(parent.left, node.left);
            node.setChildren(parent, node.right);
        }
        node.parent = grandparent;
        if (grandparent != null && grandparent.left == parent) {
            grandparent.left = node;
        } else if (grandparent != null) {
            grandparent.right = node;
        }
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private Node<T> upcoming = end.next;

            @Override
            public boolean hasNext() {
                return upcoming != end;
            }

            @Override
            public T next() {
                T element = upcoming.element;
                if (element == null) {
                    throw new NoSuchElementException();
                }
                upcoming = upcoming.next;
                return element;
            }
        };
    }
}
