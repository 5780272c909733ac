package io.mandate.election.internal.partitions.plan;

import io.mandate.election.internal.partitions.plan.Plan.ActiveMember;
import io.mandate.election.store.LeaseStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Encodes and decodes a {@link Plan}, the assignment of partitions to members, as the text that the store keeps.
 *
 * <pre>
 * mandate-plan-1
 * partitions 6
 * member host-7&lt;tab&gt;zone-a&lt;tab&gt;1
 * member host-8&lt;tab&gt;zone-b&lt;tab&gt;2&lt;tab&gt;full
 * remembered host-3
 * owners AAABABAAABAB
 * previous ..AC........
 * </pre>
 *
 * A member has a name, a zone and a weight. Each partition has two letters for its owner: the index of a name, in base
 * 64, or two dots for none. The line of previous owners is left out if there are none. A text that would be too long is
 * compressed: {@code mandate-plan-1z}, a space, and zlib's format in base 64.
 */
final class PlanText {
    static final int BYTES_MAX = LeaseStore.VALUE_BYTES_MAX;

    private static final String PLAIN = "mandate-plan-1";
    private static final String COMPRESSED = "mandate-plan-1z ";
    private static final String PARTITIONS = "partitions ";
    private static final String MEMBER = "member ";
    private static final String FULL = "full";
    private static final String REMEMBERED = "remembered ";
    private static final String OWNERS = "owners ";
    private static final String PREVIOUS_OWNERS = "previous ";

    /** The name that the first release gave to the line of previous owners. It is read, and never written. */
    private static final String HOMES = "homes ";

    private static final String NO_MEMBER = "..";
    private static final String DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    /**
     * The limit of an expanded text; a longer text is refused. The longest valid plan, with names of 100 bytes, is
     * shorter.
     */
    private static final int PLAIN_BYTES_MAX = 1 << 19;

    private static final Pattern HEAD = Pattern.compile(PLAIN + "\n" + PARTITIONS + "(\\d{1,5})\n");

    /** The number of bytes to expand in order to match {@code HEAD}. */
    private static final int HEAD_BYTES = 40;

    private PlanText() {}

    static String write(Plan plan) {
        String text = compressedIfLong(plain(plan, true));
        if (text.length() > BYTES_MAX) {
            text = compressedIfLong(plain(plan, false));
        }
        if (text.length() > BYTES_MAX) {
            throw new IllegalStateException("the " + plan + " is a text of " + text.length()
                    + " bytes even when compressed, more than " + BYTES_MAX
                    + ": use shorter names for members and zones, or fewer members or partitions");
        }
        return text;
    }

    private static String plain(Plan plan, boolean withPreviousOwners) {
        StringBuilder text = new StringBuilder(PLAIN).append('\n');
        text.append(PARTITIONS).append(plan.partitions()).append('\n');
        for (ActiveMember member : plan.active()) {
            text.append(MEMBER).append(member.name()).append('\t').append(member.zone());
            text.append('\t')
                    .append(member.weight())
                    .append(member.full() ? "\t" + FULL : "")
                    .append('\n');
        }
        if (withPreviousOwners) {
            plan.remembered()
                    .forEach(name -> text.append(REMEMBERED).append(name).append('\n'));
        }
        digits(text.append(OWNERS), plan.partitions(), plan::ownerAt);
        if (withPreviousOwners && hasPreviousOwners(plan)) {
            digits(text.append(PREVIOUS_OWNERS), plan.partitions(), plan::previousOwnerAt);
        }
        return text.toString();
    }

    private static boolean hasPreviousOwners(Plan plan) {
        for (int partition = 0; partition < plan.partitions(); partition++) {
            if (plan.previousOwnerAt(partition) != Plan.NONE) {
                return true;
            }
        }
        return false;
    }

    private static void digits(StringBuilder text, int count, IntUnaryOperator indexOf) {
        for (int partition = 0; partition < count; partition++) {
            int index = indexOf.applyAsInt(partition);
            if (index == Plan.NONE) {
                text.append(NO_MEMBER);
            } else {
                text.append(DIGITS.charAt(index / DIGITS.length())).append(DIGITS.charAt(index % DIGITS.length()));
            }
        }
        text.append('\n');
    }

    static Plan read(String text) {
        String plain = text.startsWith(COMPRESSED) ? expanded(text.substring(COMPRESSED.length())) : text;
        Lines lines = new Lines(plain);
        if (!lines.nextIs(PLAIN)) {
            throw new IllegalArgumentException("this is not a plan in the format " + PLAIN + ": '"
                    + plain.substring(0, Math.min(plain.length(), 40)) + "'");
        }
        int partitions = number(lines.next(PARTITIONS), Plan.PARTITIONS_MAX, "partitions");
        List<ActiveMember> active = new ArrayList<>();
        while (lines.has(MEMBER)) {
            active.add(member(lines.next(MEMBER)));
        }
        List<String> remembered = new ArrayList<>();
        while (lines.has(REMEMBERED)) {
            remembered.add(lines.next(REMEMBERED));
        }
        requireNames(active, remembered);
        int[] owners = indices("owners", lines.next(OWNERS), partitions, active.size());
        String previous = lines.has(HOMES) ? HOMES : PREVIOUS_OWNERS;
        int[] previousOwners = lines.has(previous)
                ? indices("previous owners", lines.next(previous), partitions, active.size() + remembered.size())
                : filledWithNone(partitions);
        lines.requireEnd();
        return new Plan(active, remembered, owners, previousOwners);
    }

    /**
     * Returns a plan's number of partitions, reading and expanding only the head of the text; 0 if it is not a plan.
     */
    static int partitionsOf(String text) {
        String plain = text;
        if (text.startsWith(COMPRESSED)) {
            Inflater inflater = new Inflater();
            try {
                inflater.setInput(Base64.getDecoder().decode(text.substring(COMPRESSED.length())));
                byte[] bytes = new byte[HEAD_BYTES];
                plain = new String(bytes, 0, inflater.inflate(bytes), StandardCharsets.UTF_8);
            } catch (DataFormatException | IllegalArgumentException foreign) {
                return 0;
            } finally {
                inflater.end();
            }
        }
        Matcher head = HEAD.matcher(plain);
        return head.lookingAt() ? Math.min(Plan.PARTITIONS_MAX, Integer.parseInt(head.group(1))) : 0;
    }

    private static ActiveMember member(String line) {
        String[] fields = line.split("\t", -1);
        boolean full = fields.length == 4 && fields[3].equals(FULL);
        if (fields.length != 3 && !full) {
            throw new IllegalArgumentException(
                    "the member '" + line + "' of the plan is not a name, a zone and a weight");
        }
        return new ActiveMember(fields[0], fields[1], number(fields[2], PlanMember.WEIGHT_MAX, "weight"), full);
    }

    private static void requireNames(List<ActiveMember> active, List<String> remembered) {
        if (active.size() > Members.MEMBERS_MAX || remembered.size() > PreviousOwners.REMEMBERED_MAX) {
            throw new IllegalArgumentException(
                    "the plan has " + active.size() + " members and remembers " + remembered.size() + ", more than "
                            + Members.MEMBERS_MAX + " or " + PreviousOwners.REMEMBERED_MAX);
        }
        Set<String> names = new HashSet<>(remembered);
        String last = "";
        for (ActiveMember member : active) {
            if (member.name().compareTo(last) <= 0) {
                throw new IllegalArgumentException("the members of the plan are not in the order of their names: '"
                        + member.name() + "' after '" + last + "'");
            }
            last = member.name();
            names.add(last);
        }
        if (names.size() < active.size() + remembered.size() || names.contains("")) {
            throw new IllegalArgumentException(
                    "the plan remembers a member twice, or remembers an active member or a member without a name");
        }
    }

    private static int number(String digits, int max, String what) {
        int number = digits.matches("\\d{1,6}") ? Integer.parseInt(digits) : 0;
        if (number < 1 || number > max) {
            throw new IllegalArgumentException(
                    "the " + what + " of the plan are '" + digits + "', which is no number from 1 to " + max);
        }
        return number;
    }

    private static int[] indices(String what, String digits, int partitions, int below) {
        if (digits.length() != NO_MEMBER.length() * partitions) {
            throw new IllegalArgumentException("the " + what + " of the plan are " + digits.length()
                    + " letters and not two for each of " + partitions + " partitions");
        }
        int[] indices = new int[partitions];
        for (int partition = 0; partition < partitions; partition++) {
            char first = digits.charAt(2 * partition);
            char second = digits.charAt(2 * partition + 1);
            boolean none = first == '.' && second == '.';
            int high = DIGITS.indexOf(first);
            int low = DIGITS.indexOf(second);
            int index = high * DIGITS.length() + low;
            if (!none && (high < 0 || low < 0 || index >= below)) {
                throw new IllegalArgumentException("the " + what + " of the plan name '" + first + second
                        + "' for partition " + partition + ", which is no member");
            }
            indices[partition] = none ? Plan.NONE : index;
        }
        return indices;
    }

    private static int[] filledWithNone(int length) {
        int[] none = new int[length];
        Arrays.fill(none, Plan.NONE);
        return none;
    }

    private static String compressedIfLong(String plain) {
        byte[] bytes = plain.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= BYTES_MAX) {
            return plain;
        }
        Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION);
        try {
            deflater.setInput(bytes);
            deflater.finish();
            byte[] compressed = new byte[2 * bytes.length];
            int length = deflater.deflate(compressed);
            return COMPRESSED + Base64.getEncoder().encodeToString(Arrays.copyOf(compressed, length));
        } finally {
            deflater.end();
        }
    }

    private static String expanded(String compressed) {
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(Base64.getDecoder().decode(compressed));
            byte[] plain = new byte[PLAIN_BYTES_MAX];
            int length = inflater.inflate(plain);
            if (!inflater.finished()) {
                throw new IllegalArgumentException(
                        "the compressed plan is cut off, or longer than " + PLAIN_BYTES_MAX + " bytes");
            }
            return new String(plain, 0, length, StandardCharsets.UTF_8);
        } catch (DataFormatException damaged) {
            throw new IllegalArgumentException("the compressed plan is damaged: " + damaged.getMessage(), damaged);
        } finally {
            inflater.end();
        }
    }

    /** Reads the lines of a text in order. */
    private static final class Lines {
        private final List<String> lines;
        private int at;

        Lines(String text) {
            lines = text.lines().toList();
        }

        boolean has(String keyword) {
            return at < lines.size() && lines.get(at).startsWith(keyword);
        }

        boolean nextIs(String line) {
            return at < lines.size() && lines.get(at++).equals(line);
        }

        /** The rest of the next line, after its keyword. */
        String next(String keyword) {
            if (!has(keyword)) {
                throw new IllegalArgumentException(
                        "line " + (at + 1) + " of the plan does not say '" + keyword.strip() + "'");
            }
            return lines.get(at++).substring(keyword.length());
        }

        void requireEnd() {
            if (at < lines.size()) {
                throw new IllegalArgumentException(
                        "line " + (at + 1) + " of the plan, '" + lines.get(at) + "', is more than a plan has");
            }
        }
    }
}
