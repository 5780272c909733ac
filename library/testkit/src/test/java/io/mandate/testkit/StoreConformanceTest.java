package io.mandate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.LeaseStore;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/**
 * Every check of the suite fails on a store that breaks its rule. {@link InMemoryStoreConformanceTest} shows that all
 * pass on a correct store.
 */
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT) // Each check uses a store of its own, and mostly waits for leases.
class StoreConformanceTest {
    /** Checks of rules that an in-memory store cannot break. */
    private static final Set<String> NOT_CONVICTED = Set.of("leasesBetweenTwoStepsAreRefusedNotRounded");

    private record Conviction(String mistake, UnaryOperator<LeaseStore> breaking, List<String> checks) {
        @Override
        public String toString() {
            return mistake;
        }
    }

    private static Conviction of(PlantedStoreFault fault, String... checks) {
        return new Conviction(fault.name(), right -> planted(right, fault), List.of(checks));
    }

    private static LeaseStore planted(LeaseStore right, PlantedStoreFault fault) {
        ((InMemoryStore) right).plant(fault);
        return right;
    }

    private static Conviction of(String mistake, UnaryOperator<LeaseStore> breaking, String... checks) {
        return new Conviction(mistake, breaking, List.of(checks));
    }

    static Stream<Conviction> convictions() {
        return Stream.concat(ofTheKeyspace(), ofTheConnection());
    }

    private static Stream<Conviction> ofTheKeyspace() {
        return Stream.of(
                of(
                        PlantedStoreFault.CREATIONS_REPEAT,
                        "creationsGrowEvenAfterAllKeysWereDeleted",
                        "aKeyCreatedAgainAfterItsLeaseEndedHasALargerCreationAndStays"),
                of(
                        PlantedStoreFault.VERSIONS_REPEAT,
                        "versionsOfAKeyNeverRepeatEvenAfterADelete",
                        "aWriteWithTheVersionOfADeletedKeyIsRefused"),
                of(
                        PlantedStoreFault.EXPECTED_VERSION_IGNORED,
                        "anExistingKeyIsNotCreatedAgain",
                        "aWriteWithAnOldVersionIsRefusedWithThePresentEntry",
                        "aWriteWithTheVersionOfADeletedKeyIsRefused",
                        "noUpdateIsLostBetweenConcurrentWriters",
                        "oneOfSeveralConcurrentCreatorsSucceeds"),
                of(
                        PlantedStoreFault.ENDED_LEASES_TAKEN,
                        "aLeaseEndsWithItsKeysAndNotEarly",
                        "aWriteWithAnEndedLeaseIsRefused"),
                of(PlantedStoreFault.CREATION_IGNORED, "aDeleteDoesNotRemoveALaterKeyOfTheSameName"),
                of(
                        PlantedStoreFault.LEASES_END_EARLY,
                        "aLeaseEndsWithItsKeysAndNotEarly",
                        "aRenewalRestoresTheFullTimeToLive"),
                of(
                        PlantedStoreFault.LEASES_NEVER_END,
                        "aLeaseEndsWithItsKeysAndNotEarly",
                        "readingKeysDoesNotRenewTheirLease",
                        "aWatchNotifiesOfKeysDeletedWithTheirLease",
                        "partitionsAreSharedHandedOverAndTakenOver"),
                of(PlantedStoreFault.RENEWALS_FORGOTTEN, "aRenewalRestoresTheFullTimeToLive"),
                of(
                        PlantedStoreFault.ENDED_LEASES_RENEWED,
                        "aLeaseEndsWithItsKeysAndNotEarly",
                        "aLeaseMayBeRevokedTwice"),
                of(PlantedStoreFault.REVOKED_KEYS_STAY, "revokingALeaseDeletesItsKeysAndNoOthers"),
                of(PlantedStoreFault.FORMER_LEASES_COUNT, "aKeyBelongsToTheLeaseItWasLastWrittenWith"));
    }

    private static Stream<Conviction> ofTheConnection() {
        return Stream.of(
                of("lists by key", BrokenStores::listsByKey, "aListIsInTheOrderOfCreation"),
                of("ignores the limit", BrokenStores::ignoresTheLimit, "aLimitedListHasTheOldestKeys"),
                of(
                        "ignores the prefix",
                        BrokenStores::ignoresThePrefix,
                        "anUnknownKeyHasNoEntry",
                        "aJobIsListedPausedRunAndForgottenByAnotherClient"),
                of("lists paths", BrokenStores::listsPaths, "aPrefixNeedNotEndAtASlash"),
                of("writes ASCII", BrokenStores::writesAscii, "aWriteIsReadOnEveryConnection"),
                of("reads stale", BrokenStores::readsStale, "readsAfterAnAcknowledgedWriteSeeIt"),
                of(
                        "allows half",
                        BrokenStores::allowsHalf,
                        "emptyValuesAndThoseOfTheMaximumLengthAreAccepted",
                        "aKeyOfTheMaximumLengthIsAccepted"),
                of(
                        "allows anything",
                        BrokenStores::allowsAnything,
                        "keysThatAreTooLongAreRefused",
                        "valuesThatAreTooLongAreRefused",
                        "keysAndValuesWithHalfASurrogatePairAreRefused",
                        "limitsOfListsOutOfBoundsAreRefused",
                        "leasesThatAreTooShortAreRefused"),
                of("creates with every write", BrokenStores::createsWithEveryWrite, "aReplacedKeyKeepsItsCreation"),
                of("creates all alike", BrokenStores::createsAllAlike, "aLaterKeyHasALargerCreation"),
                of("deletes by version", BrokenStores::deletesByVersion, "aDeleteRemovesAKeyWhoseValueWasReplaced"),
                of("deletes leases", BrokenStores::deletesLeases, "deletingAKeyDoesNotEndItsLease"),
                of("grants half", BrokenStores::grantsHalf, "aLeaseLastsAtLeastAsLongAsRequestedAndHasAUniqueId"),
                of("forgets the lease", BrokenStores::forgetsTheLease, "aKeyNamesItsLease"),
                of("revokes on close", BrokenStores::revokesOnClose, "aLeaseOutlivesTheConnectionItWasGrantedOn"),
                of(
                        "throws instead of failing",
                        BrokenStores::throwsInsteadOfFailing,
                        "failuresFailTheStageAndAreNotThrown"),
                of(
                        "never answers reads",
                        BrokenStores::neverAnswersReads,
                        "closingFailsRequestsUnderWay",
                        "requestsAfterClosingFail"),
                of(
                        "never calls",
                        BrokenStores::neverCalls,
                        "aWatchNotifiesAtItsStartAndOfWritesAndDeletes",
                        "aWatchNotifiesOfKeysDeletedWithTheirLease"),
                of("calls after close", BrokenStores::callsAfterClose, "aClosedWatchDoesNotNotify"),
                of(
                        "shuffles batches",
                        BrokenStores::shufflesBatches,
                        "eachWriteOfABatchHasItsOwnResult",
                        "readsOfABatchAreAnsweredInOrder",
                        "eachDeleteOfABatchHasItsOwnResult",
                        "aBatchOfTheMaximumLengthIsAccepted"),
                of(
                        "takes any batch",
                        BrokenStores::takesAnyBatch,
                        "batchesThatAreTooLongAreRefused",
                        "keysOfOneDirectoryAreNotWrittenInOneBatch"),
                of("forgets the lease of a batch", BrokenStores::forgetsTheLease, "aBatchOnALeaseEndsWithIt"),
                of("creates all of a name alike", BrokenStores::createsAllAlike, "aKeyOfALaterBatchHasALargerCreation"),
                of(
                        "tells other keys",
                        BrokenStores::tellsOtherKeys,
                        "aKeyWatchReportsChangedKeysOrThatAnyMayHaveChanged"),
                of(
                        "keeps leases for ever",
                        BrokenStores::keepsLeasesForEver,
                        "theGuaranteesAllowElectionsAndDoNotChange"));
    }

    @ParameterizedTest
    @MethodSource("convictions")
    @Tag("slow")
    void everyPlantedFaultIsDetected(Conviction conviction) throws Exception {
        for (String check : conviction.checks) {
            // An in-memory store answers within microseconds, so a longer wait would not help.
            Duration patience = Duration.ofSeconds(2);
            Throwable failure = run(check, conviction.breaking, patience);
            // A stall of this JVM hides that a lease has ended early.
            int repeats = check.matches(".*(NotEarly|FullTimeToLive)") ? 4 : 0;
            for (; repeats > 0 && (failure == null || failure instanceof TestAbortedException); repeats--) {
                failure = run(check, conviction.breaking, patience);
            }
            assertThat(failure).as(conviction + " by " + check).isNotNull().isNotInstanceOf(TestAbortedException.class);
        }
    }

    @Test
    void everyCheckDetectsAFault() {
        Set<String> convicting = new HashSet<>(NOT_CONVICTED);
        convictions().forEach(conviction -> convicting.addAll(conviction.checks));

        assertThat(convicting).isEqualTo(checks().keySet());
    }

    @Test
    void aCorrectStorePasses() throws Exception {
        for (String check : checks().keySet()) {
            if (!check.contains("Lease") && !NOT_CONVICTED.contains(check)) {
                assertThat(run(check, right -> right, Eventually.LIMIT))
                        .as(check)
                        .isNull();
            }
        }
    }

    private static Map<String, Method> checks() {
        return Suites.checks(StoreConformance.class);
    }

    /** The exception of a check; null if it passes. */
    private static @Nullable Throwable run(String name, UnaryOperator<LeaseStore> breaking, Duration patience)
            throws Exception {
        BreakableSuite suite = new BreakableSuite(breaking, patience);
        InMemoryStore foreign = suite.memory.connect();
        suite.get(foreign.compareAndSet("of somebody else", 0, "v", 0));
        suite.connectTwice();
        try {
            return Suites.failure(suite, Objects.requireNonNull(checks().get(name), name));
        } finally {
            suite.closeAll();
        }
    }
}
