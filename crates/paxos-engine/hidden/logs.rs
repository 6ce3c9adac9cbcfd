//! Criterion "logs": phase 1 runs once for many values, and the log has no gaps.

use std::collections::{BTreeMap, BTreeSet};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{MANY, check_items, in_setup, no_progress, no_progress_if};

use super::calls::LogCall as Call;
use super::explore::text;
use super::histories::{History, SHORT_HISTORIES, all_keep_the_rule, note};
use super::log_run::{LogRun, Step};
use super::{check, shown, value};
use crate::{PaxosLog, Value};

testbed::sides!(pub(crate) "log_side.rs");

fn calls() -> BoxedStrategy<Vec<Call>> {
    let call = prop_oneof![
        4 => (0..5_u64).prop_map(Call::Fail),
        5 => (0..5_u64).prop_map(Call::Recover),
        3 => (0..3_u64).prop_map(Call::Lead),
        6 => Just(Call::Append),
    ];
    let new = select(vec![3, 3, 4, 5, 1, 2]);
    (new, vec(call, 1..25)).prop_map(|(acceptors, mut calls)| {
        for call in &mut calls {
            if let Call::Fail(id) | Call::Recover(id) = call {
                *id %= acceptors;
            }
        }
        calls.insert(0, Call::New(acceptors));
        calls
    })
}

#[test]
fn logs_agree_with_the_reference() {
    testbed::compare_sides!("logs", 300, calls, Log::default());
}

#[test]
fn a_log_of_300_acceptors_needs_151() {
    let mut log = log_with_leader(300);
    (150..299).for_each(|id| log.fail_acceptor(id));
    let first = log.append(value("x"));
    log.fail_acceptor(299);
    let second = log.append(value("y"));

    // Slot 2^32 would be slot 0 if it were truncated.
    let found = (first, second, log.chosen(1 << 32), log.chosen(u64::MAX));
    check(
        found == (Some(0), None, None, None),
        "append with 151 and with 150 of 300 acceptors, chosen(1 << 32) and chosen(u64::MAX)",
        &found,
        "Some(0), and then only None. An append needs 151 of 300 acceptors, and nothing is chosen \
         in a slot that was never used. (1.8)",
    );
}

/// Calls `lead` while a majority is up, and checks that it succeeds. It may need many attempts to
/// find a number that is great enough, which only the comparison with the reference grades.
#[track_caller]
fn elect(log: &mut PaxosLog, leader: u64, action: &str) {
    let leads = (0..1_000).any(|_| log.lead(leader));
    let expected = "true, because a majority of the acceptors is up (1.8)";
    check(leads, action, &leads, expected);
}

/// Appends a value that reaches only one of three acceptors.
fn append_at_one(log: &mut PaxosLog, acceptor: u64, text: &str) -> Option<u64> {
    let others = || (0..3).filter(|&id| id != acceptor);
    others().for_each(|id| log.fail_acceptor(id));
    let slot = log.append(value(text));
    others().for_each(|id| log.recover_acceptor(id));
    slot
}

fn first_slots(log: &PaxosLog, count: u64) -> Vec<Option<Value>> {
    (0..count).map(|slot| log.chosen(slot)).collect()
}

/// Creates a log that proposer 1 leads, and checks its round trips on the way.
fn log_with_leader(acceptors: usize) -> PaxosLog {
    let mut log = PaxosLog::new(acceptors);
    let trips = log.round_trips();
    check(
        trips == 0,
        "round_trips() of a new log",
        &trips,
        "0, because no leader has sent a request yet (1.8)",
    );

    elect(&mut log, 1, "lead(1)");
    let trips = log.round_trips();
    let rule = "at least 1, because `lead` waits for the promises of the acceptors (1.8)";
    check(
        trips >= 1,
        "round_trips() after the first lead(1)",
        &trips,
        rule,
    );
    log
}

#[test]
fn the_next_leader_finishes_what_was_begun_and_fills_the_gaps() {
    let log = the_second_leader_fills_a_gap();
    the_third_leader_changes_nothing(log);
    the_next_leader_runs_phase_1_once_for_all_slots();

    let leaders = (u64::MAX, 0);
    let elections = 2;
    let holders = (0, 1);
    finish_the_later_value(leaders, elections, holders);
}

/// Returns a log whose slots 0 to 2 are chosen. Acceptor 0 is down, with an old value in slot 1.
fn the_second_leader_fills_a_gap() -> PaxosLog {
    let mut log = log_with_leader(5);
    log.append(value("first"));
    // Slot 1 reaches only acceptor 0, and slot 2 reaches all the others.
    (1..5).for_each(|id| log.fail_acceptor(id));
    log.append(value("lonely"));
    (1..5).for_each(|id| log.recover_acceptor(id));
    log.fail_acceptor(0);
    let slot = log.append(value("third"));
    check(
        slot == Some(2),
        "the third append, after the first reached all 5 acceptors and the second only one",
        &slot,
        "`Some(2)`. The failed append keeps slot 1, because its value may still be chosen there. \
         (1.8)",
    );

    elect(&mut log, 2, "lead(2) without acceptor 0");
    let found = first_slots(&log, 4);
    // No acceptor that is up knows the lonely value, unless the first leader has sent it again.
    let with_gap = |gap| [Some("first"), Some(gap), Some("third"), None].map(|it| it.map(value));
    let is_right = found == with_gap("") || found == with_gap("lonely");
    let action = "Of 5 acceptors, \"first\" reaches all, \"lonely\" reaches only acceptor 0, and \
        \"third\" reaches all but acceptor 0. The next leader is elected without acceptor 0. The \
        results of chosen(0) to chosen(3)";
    let rule = "\"first\", an empty value, \"third\" and None. If no acceptor reports a value for \
        a gap in the log, the new leader fills that gap with an empty value. (1.8)";
    check(is_right, action, &found, rule);
    log
}

fn the_third_leader_changes_nothing(mut log: PaxosLog) {
    let before = first_slots(&log, 4);
    log.recover_acceptor(0);
    (3..5).for_each(|id| log.fail_acceptor(id));

    elect(&mut log, 3, "lead(3) with acceptor 0, without 3 and 4");
    let found = first_slots(&log, 4);
    let action = "chosen(0) to chosen(3) after a third leader is elected, to which acceptor 0 \
        reports the value \"lonely\"";
    check(
        found == before,
        action,
        &found,
        &format!(
            "{}. A chosen value never changes, even if it is the empty value. (1.6, 1.8)",
            shown(&before)
        ),
    );

    let slot = log.append(value("fourth"));
    check(
        slot == Some(3),
        "append of a new leader, when the slots 0 to 2 are chosen",
        &slot,
        "`Some(3)`, which is the next free slot (1.8)",
    );
}

fn the_next_leader_runs_phase_1_once_for_all_slots() {
    const SLOTS: u64 = 100;
    // Phase 2 may take a round trip for each slot, and phase 1 may need several attempts.
    const MAX_ROUND_TRIPS: u64 = SLOTS * 3 / 2;

    let mut log = log_with_leader(3);
    log.fail_acceptor(2);
    for _ in 0..SLOTS {
        log.append(value("x"));
    }
    // Only one acceptor of the next majority has the values, so they may need both phases.
    log.recover_acceptor(2);
    log.fail_acceptor(0);

    let before = log.round_trips();
    elect(&mut log, 2, "lead(2) without acceptor 0");
    let trips = log.round_trips().saturating_sub(before);
    let action = format!("the number of round trips that lead(2) took in a log of {SLOTS} slots");
    let expected = format!(
        "at most {MAX_ROUND_TRIPS}. Phase 1 runs once for all slots, so each slot needs at most \
         the one round trip of phase 2. (1.8)"
    );
    check(trips <= MAX_ROUND_TRIPS, &action, &trips, &expected);
}

#[test]
fn slots_that_were_only_begun_leave_no_gap() {
    let mut log = PaxosLog::new(3);
    elect(&mut log, 1, &in_setup("lead(1)"));
    // Slots 0 and 2 reach only acceptor 0, and slot 1 reaches all three.
    append_at_one(&mut log, 0, "x");
    log.append(value("x"));
    append_at_one(&mut log, 0, "x");
    log.fail_acceptor(0);
    elect(&mut log, 2, &in_setup("lead(2) without acceptor 0"));
    log.recover_acceptor(0);

    let history = "Of 3 acceptors, the first append reaches only acceptor 0, the second reaches \
        all, and the third reaches only acceptor 0. The next leader is elected without acceptor 0, \
        which then recovers.";
    let slot = log.append(value("last"));
    let action = no_progress(format!("{history} The new leader's append"));
    let expected = "a slot, because all acceptors are up (1.8)";
    check(slot.is_some(), &action, &slot, expected);

    let slot = slot.unwrap_or_default();
    let found = first_slots(&log, slot + 1);
    check(
        found.iter().all(Option::is_some),
        &format!(
            "{history} The new leader appends in slot {slot}. The results of chosen(0) to \
             chosen({slot})"
        ),
        &found,
        "a value in every slot. A new leader must leave no slot open before the one in which it \
         appends, because a reader would wait there forever. (1.8)",
    );
}

/// Whether `count` appends in a row leave their values to the next leader, although they reach only
/// one acceptor. It is safe to send nothing without a majority, so no essential test relies on this.
fn leaves_slots_unfinished(count: u64) -> bool {
    let mut log = PaxosLog::new(3);
    elect(&mut log, 1, &in_setup("lead(1)"));
    for _ in 0..count {
        append_at_one(&mut log, 0, "x");
    }
    log.fail_acceptor(2);
    elect(&mut log, 2, &in_setup("lead(2) without acceptor 2"));
    log.chosen(count - 1) == Some(value("x"))
}

#[test]
fn a_value_that_was_only_begun_is_proposed_again() {
    // To the new leader, a chosen value that only one acceptor reports looks unfinished too.
    change_leader_after(3, 0);
    if !leaves_slots_unfinished(1) {
        return;
    }

    // Each leader must end up with a greater number than its predecessors, whatever its id and
    // however many rounds they used.
    for leaders in [(1, 2), (2, 1), (1, 1), (1 << 32, 0)] {
        for elections in [1, 2, 300] {
            for holders in [(0, 1), (1, 0)] {
                finish_the_later_value(leaders, elections, holders);
            }
        }
    }
}

/// Two successive leaders each get a value to just one acceptor: `first` gets x to `has_x`, and
/// `second` gets y to `has_y`. Checks that later leaders choose y. The first leader is elected
/// `elections` times, to raise its round.
pub(super) fn finish_the_later_value(
    (first, second): (u64, u64),
    elections: usize,
    (has_x, has_y): (u64, u64),
) {
    let append_without_majority = |log: &mut PaxosLog, acceptor, text| {
        let slot = append_at_one(log, acceptor, text);
        let action = in_setup("append with one of three acceptors");
        let expected = "`None`, because one of three acceptors is not a majority (1.8)";
        check(slot.is_none(), &action, &slot, expected);
    };
    let lead_without = |log: &mut PaxosLog, absent: u64, leader: u64| {
        log.fail_acceptor(absent);
        let action = in_setup(format!("lead({leader}) without acceptor {absent}"));
        elect(log, leader, &action);
        log.recover_acceptor(absent);
    };

    let mut log = PaxosLog::new(3);
    for _ in 0..elections {
        log.lead(first);
    }
    append_without_majority(&mut log, has_x, "x");
    lead_without(&mut log, has_x, second);
    append_without_majority(&mut log, has_y, "y");

    // Both values are in slot 0, unless the second leader has filled that one.
    let mut earlier_slot = None;
    for (absent, leader) in [(2, 3), (has_y, 4), (has_x, 5)] {
        lead_without(&mut log, absent, leader);
        let found = first_slots(&log, 2);
        let slot = found.iter().position(|found| *found == Some(value("y")));
        let action = format!(
            "After {elections} calls of lead({first}), x is appended while only acceptor {has_x} \
             of 3 is up. Leader {second} is elected without acceptor {has_x}, and appends y while \
             only acceptor {has_y} is up. Leader 3 is elected without acceptor 2. The results of \
             chosen(0) and chosen(1) after lead({leader}) without acceptor {absent}"
        );
        let rule = "y, in the same slot under every later leader. The value y was accepted under \
            the greatest proposal number, so leader 3 must propose y again. (1.8)";
        let stays = slot.is_some() && (earlier_slot.is_none() || earlier_slot == slot);
        check(stays, &action, &found, rule);
        earlier_slot = slot;
    }
}

#[test]
fn what_is_chosen_in_a_slot_stays() {
    // It takes several leaders to overwrite a value, so these histories have up to 16 steps.
    all_keep_the_rule("what_is_chosen_in_a_slot_stays", (16, 300), no_slot_changes);
}

fn no_slot_changes(history: &mut History, length: usize) -> Result<bool, String> {
    let mut run = LogRun::new(history);
    let mut known = vec![None; length];
    for _ in 0..length {
        let step = run.step();
        for (slot, known) in (0..).zip(&mut known) {
            if let Step::Append {
                value,
                slot: appended,
            } = &step
                && *appended == Some(slot)
            {
                let source = format!("the value that append has chosen in slot {slot}");
                note(known, value.clone(), &source).inspect_err(|_| run.mark_slot(slot))?;
            }
            if let Some(value) = run.log.chosen(slot) {
                let source = format!("the value that the log reports in slot {slot}");
                note(known, value, &source).inspect_err(|_| run.mark_slot(slot))?;
            }
        }
    }
    Ok(known.iter().any(Option::is_some))
}

#[test]
fn a_new_leader_leaves_no_gap() {
    let test = "a_new_leader_leaves_no_gap";
    all_keep_the_rule(test, SHORT_HISTORIES, |history, length| {
        let mut run = LogRun::new(history);
        for _ in 0..length {
            let step = run.step();
            if let Step::Elected = step
                && let Some(gap) = first_gap(&run.log, length as u64)
            {
                run.mark_gap(gap);
                return Err(format!(
                    "After a successful `lead`, slot {gap} has no value, although a later slot has \
                     one. A new leader must fill every gap. (1.8)"
                ));
            }
        }
        Ok((0..length as u64).any(|slot| run.log.chosen(slot).is_some()))
    });
}

/// Finds an open slot that is followed by a chosen one, among the first `slots`.
fn first_gap(log: &PaxosLog, slots: u64) -> Option<u64> {
    let last_chosen = (0..slots).rfind(|&slot| log.chosen(slot).is_some())?;
    (0..last_chosen).find(|&slot| log.chosen(slot).is_none())
}

/// Tracks which acceptors could have accepted each value.
#[derive(Default)]
struct Copies {
    /// Whether a new leader may learn values from acceptors that have failed, which is impossible
    /// on real machines, but safe.
    hears_failed: bool,
    holders: BTreeMap<Value, BTreeSet<u64>>,
    /// The values of the current leader, which it may send again.
    of_leader: Vec<Value>,
}

impl Copies {
    fn record(&mut self, step: Step, up: &BTreeSet<u64>) {
        match step {
            Step::NotElected => return,
            // The new leader may learn any value that a live acceptor has, and send it to the
            // others.
            Step::Elected => {
                self.of_leader = self
                    .holders
                    .iter()
                    .filter(|(_, holders)| self.hears_failed || !holders.is_disjoint(up))
                    .map(|(value, _)| value.clone())
                    .collect();
            }
            Step::Append { value, .. } => self.of_leader.push(value),
        }
        for value in &self.of_leader {
            self.holders.entry(value.clone()).or_default().extend(up);
        }
    }
}

#[test]
fn a_log_reports_only_what_a_majority_has_accepted() {
    half_of_300_acceptors_choose_nothing();
    let test = "a_log_reports_only_what_a_majority_has_accepted";
    chosen_values_have_a_majority(test, true);
}

#[test]
fn a_new_leader_learns_nothing_from_failed_acceptors() {
    chosen_values_have_a_majority("a_new_leader_learns_nothing_from_failed_acceptors", false);
}

fn half_of_300_acceptors_choose_nothing() {
    let mut large = PaxosLog::new(300);
    large.lead(1);
    (150..300).for_each(|id| large.fail_acceptor(id));
    let found = (large.append(value("x")), large.chosen(0));
    check(
        found == (None, None),
        "append with 150 of 300 acceptors, and chosen(0)",
        &found,
        "None from both calls, because half of the acceptors are not a majority (1.5, 1.8)",
    );
}

fn chosen_values_have_a_majority(test: &str, hears_failed: bool) {
    all_keep_the_rule(test, SHORT_HISTORIES, |history, length| {
        let mut run = LogRun::new(history);
        let mut copies = Copies {
            hears_failed,
            ..Copies::default()
        };
        let mut is_chosen = false;
        for _ in 0..length {
            let step = run.step();
            copies.record(step, &run.up);
            for slot in 0..length as u64 {
                let Some(value) = run.log.chosen(slot) else {
                    continue;
                };
                is_chosen = true;
                // A no-op was never appended, so its holders are unknown.
                if let Some(holders) = copies.holders.get(&value)
                    && 2 * holders.len() as u64 <= run.acceptors
                {
                    run.mark_slot(slot);
                    return Err(format!(
                        "chosen({slot}): got {}, but at most the acceptors {holders:?} can have \
                         accepted this value. A log may report a value as chosen only if a \
                         majority has accepted it, and a failed acceptor does not answer. (1.5)",
                        text(&value)
                    ));
                }
            }
        }
        Ok(is_chosen)
    });
}

#[test]
fn a_long_log_is_whole_after_a_change_of_leader() {
    change_leader_after(1_100, 0);
    if leaves_slots_unfinished(2) {
        change_leader_after(40, 270);
    }
}

#[test]
fn a_new_leader_takes_over_thousands_of_slots() {
    change_leader_after(MANY, 2);
}

/// Checks that a new leader keeps `chosen` values that a majority has accepted, and finishes
/// `begun` more that only one acceptor has.
fn change_leader_after(chosen: usize, begun: usize) {
    // Some of the clients' values are empty, and look like no-ops.
    let value_of = |slot: usize| match slot % 100 {
        99 => value(""),
        _ => value(&format!("v{slot}")),
    };
    let mut log = PaxosLog::new(3);
    log.lead(2);
    log.fail_acceptor(2);
    let mut expected = Vec::new();
    for slot in 0..chosen + begun {
        if slot == chosen {
            log.fail_acceptor(0);
        }
        log.append(value_of(slot));
        expected.push(Some(text(&value_of(slot))));
    }

    log.fail_acceptor(0);
    log.recover_acceptor(2);
    elect(&mut log, 1, &in_setup("lead(1) without acceptor 0"));
    log.append(value("last"));

    let found: Vec<_> = (0..expected.len() as u64)
        .map(|slot| log.chosen(slot).as_ref().map(text))
        .collect();
    let action = format!(
        "{chosen} values reach the acceptors 0 and 1 of 3, and {begun} more only acceptor 1. \
         The next leader is elected without acceptor 0, and appends. The chosen values"
    );
    let only_lacks_values = found
        .iter()
        .zip(&expected)
        .all(|(found, expected)| found.is_none() || found == expected);
    check_items(
        &no_progress_if(only_lacks_values, action),
        &found,
        &expected,
        "If an acceptor reports a value for a slot, a new leader must get that value chosen in \
         the same slot, however long the log is. (1.8)",
    );
}
