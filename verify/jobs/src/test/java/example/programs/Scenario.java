package example.programs;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * A program, an event, and the moment at which they meet: before a statement of a move. If the move has fewer, those of
 * the next moves count, and at last the commit that ends the run.
 *
 * @param move an index of the program, or its size for the moment after the run
 * @param statement counts from 1
 */
record Scenario(int seed, Event event, List<Move> program, int move, int statement) {
    private static final List<Event> EVENTS = List.of(Event.values());

    /** The first seeds have each event once, and each move at least once. */
    static final int ROUND = EVENTS.size();

    static Scenario of(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Event event = EVENTS.get(seed % ROUND);
        List<Move> program = new ArrayList<>(seed < ROUND ? shareOf(event) : Move.program(Move.values().length + seed));
        List<Move> leaving = List.copyOf(Move.LEAVING_WORK);
        program.add(leaving.get(random.nextInt(leaving.size())));
        Collections.shuffle(program, new Random(random.nextLong()));
        boolean isAfterRun = switch (event.time) {
            case IN_RUN -> false;
            case AFTER_RUN -> true;
            case ANY -> random.nextInt(3) == 0;
        };
        int move = isAfterRun ? program.size() : random.nextInt(program.size());
        return new Scenario(seed, event, List.copyOf(program), move, random.nextInt(1, 5));
    }

    /** Deals the moves to the events. Each way of handing over meets all moves that leave work behind. */
    private static List<Move> shareOf(Event event) {
        boolean meetsAll = List.of(Event.RESIGNATION, Event.SHUTDOWN_IN_A_RUN, Event.VERSION_WITH_ONE_MORE_JOB)
                .contains(event);
        List<Move> all = List.of(Move.values());
        return all.stream()
                .filter(move -> all.indexOf(move) % ROUND == EVENTS.indexOf(event)
                        || (meetsAll && Move.LEAVING_WORK.contains(move)))
                .toList();
    }

    boolean isAfterRun() {
        return move == program.size();
    }

    @Override
    public String toString() {
        String moment = isAfterRun() ? "after the run" : "before statement " + statement + " of " + program.get(move);
        return "seed " + seed + ": " + event + " " + moment + " of " + program;
    }
}
