//! Criterion "logs": phase 1 runs once for many values, and the log has no gaps.

use std::collections::{BTreeMap, BTreeSet};

use testbed::strategy::{BoxedStrategy, Just, Strategy, prop_oneof, select, vec};
use testbed::{MANY, check_items, in_setup, no_progress};

use super::calls::LogCall as Call;
use super::diagram::READER;
use super::explore::text;
use super::histories::{History, all_keep_the_rule, note};
use super::sides::{reference_side, submission_side};
use super::{check, shown, value};
use crate::{PaxosLog, Value};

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
    let mut log = led(300);
    (150..299).for_each(|id| log.fail_acceptor(id));
    let first = log.append(value("x"));
    log.fail_acceptor(299);
    let found = (first, log.append(value("y")), log.chosen(1 << 32));
    check(
        found == (Some(0), None, None),
        "append with 151 and with 150 of 300 acceptors, and chosen(1 << 32)",
        &found,
        "Some(0), None and None. An append needs 151 of 300 acceptors, and nothing is chosen in a slot that was never used. (1.8)",
    );
}

fn led(acceptors: usize) -> PaxosLog {
    let mut log = PaxosLog::new(acceptors);
    let trips = log.round_trips();
    check(
        trips == 0,
        "round_trips() of a new log",
        &trips,
        "0, because no leader has sent a request yet (1.8)",
    );
    let leads = log.lead(1);
    check(
        leads,
        "lead(1)",
        &leads,
        "true, because all acceptors are up (1.8)",
    );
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
    let mut log = led(5);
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
        "`Some(2)`. The failed append keeps slot 1, because its value may still be chosen there. (1.8)",
    );
    check(
        log.lead(2),
        "lead(2) without acceptor 0",
        &false,
        "true, because four of five acceptors are a majority (1.8)",
    );
    let found: Vec<Option<Value>> = (0..4).map(|slot| log.chosen(slot)).collect();
    // No acceptor that is up knows the lonely value, unless the first leader has sent it again.
    let gap = [value(""), value("lonely")].map(Some);
    let right = gap.contains(&found[1])
        && [&found[0], &found[2], &found[3]]
            == [&Some(value("first")), &Some(value("third")), &None];
    let done = "Of 5 acceptors, \"first\" reaches all, \"lonely\" reaches only acceptor 0, and \"third\" reaches \
                all but acceptor 0. The next leader is elected without acceptor 0. The results of chosen(0) to \
                chosen(3)";
    let rule = "\"first\", an empty value, \"third\" and None. If no acceptor reports a value for a gap in the \
                log, the new leader fills that gap with an empty value. (1.8)";
    check(right, done, &found, rule);
    log.recover_acceptor(0);
    (3..5).for_each(|id| log.fail_acceptor(id));
    check(
        log.lead(3),
        "lead(3) with acceptor 0, without 3 and 4",
        &false,
        "true, because three of five acceptors are a majority (1.8)",
    );
    let before = found;
    let found: Vec<Option<Value>> = (0..4).map(|slot| log.chosen(slot)).collect();
    let done = "chosen(0) to chosen(3) after a third leader is elected, to which acceptor 0 reports the value \"lonely\"";
    check(
        found == before,
        done,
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

#[test]
fn slots_that_were_only_begun_leave_no_gap() {
    let mut log = led(3);
    // Slots 0 and 2 reach only acceptor 0, and slot 1 reaches all three. Then acceptor 0 fails.
    for is_alone in [true, false, true] {
        let others = 1..3;
        if is_alone {
            others.clone().for_each(|id| log.fail_acceptor(id));
        }
        log.append(value("x"));
        others.for_each(|id| log.recover_acceptor(id));
    }
    log.fail_acceptor(0);
    let leads = log.lead(2);
    check(
        leads,
        "lead(2) without acceptor 0",
        &leads,
        "true, because two of three acceptors are a majority (1.8)",
    );
    let slot = log.append(value("last")).unwrap_or_default();
    let found: Vec<Option<Value>> = (0..=slot).map(|slot| log.chosen(slot)).collect();
    let done = format!(
        "Of 3 acceptors, the first append reaches only acceptor 0, the second reaches all, and the third reaches \
         only acceptor 0. The next leader is elected without acceptor 0, and appends in slot {slot}. The results \
         of chosen(0) to chosen({slot})"
    );
    let is_whole = slot >= 2 && found.iter().all(Option::is_some);
    check(
        is_whole,
        &done,
        &found,
        "a value in every slot, with the new one in slot 2 or 3. A new leader must leave no gap in the log. (1.8)",
    );
}

#[test]
fn a_value_that_was_only_begun_is_proposed_again() {
    // Each leader must end up with a greater number than its predecessors, whatever its id and
    // however many rounds they used.
    for (first, second) in [(1, 2), (2, 1), (1, 1), (1 << 32, 0)] {
        for times in [1, 2, 300] {
            for (x, y) in [(0, 1), (1, 0)] {
                finish_the_later_value((first, second), times, (x, y));
            }
        }
    }
}

/// Two successive leaders each get a value to just one acceptor: "x" to `x`, and then "y" to `y`.
/// Checks that later leaders choose "y". The first leader is elected `times` times, to raise its
/// round.
pub(super) fn finish_the_later_value(
    (first, second): (u64, u64),
    times: usize,
    (x, y): (u64, u64),
) {
    let mut log = PaxosLog::new(3);
    for _ in 0..times {
        log.lead(first);
    }
    let append_at = |log: &mut PaxosLog, only: u64, text| {
        let others = || (0..3).filter(|&id| id != only);
        others().for_each(|id| log.fail_acceptor(id));
        let slot = log.append(value(text));
        check(
            slot.is_none(),
            &in_setup("append with one of three acceptors"),
            &slot,
            "`None`, because one of three acceptors is not a majority (1.8)",
        );
        others().for_each(|id| log.recover_acceptor(id));
    };
    append_at(&mut log, x, "x");
    let lead_without = |log: &mut PaxosLog, absent: u64, leader: u64| {
        log.fail_acceptor(absent);
        check(
            log.lead(leader),
            &in_setup(format!("lead({leader}) without acceptor {absent}")),
            &false,
            "true, because two of three acceptors are a majority (1.8)",
        );
        log.recover_acceptor(absent);
    };
    lead_without(&mut log, x, second);
    append_at(&mut log, y, "y");
    // Both values are in slot 0, unless the second leader has filled that one.
    let mut place = None;
    for (absent, leader) in [(2, 3), (y, 4), (x, 5)] {
        lead_without(&mut log, absent, leader);
        let found: Vec<Option<Value>> = (0..2).map(|slot| log.chosen(slot)).collect();
        let now = found.iter().position(|found| *found == Some(value("y")));
        let done = format!(
            "After {times} calls of lead({first}), x is appended while only acceptor {x} of 3 is up. Leader \
             {second} is elected without acceptor {x}, and appends y while only acceptor {y} is up. Leader 3 is \
             elected without acceptor 2. The results of chosen(0) and chosen(1) after lead({leader}) without \
             acceptor {absent}"
        );
        let rule = "y, in the same slot under every later leader. The value y was accepted under the greatest \
                    proposal number, so leader 3 must propose y again. (1.8)";
        let stays = now.is_some() && (place.is_none() || place == now);
        check(stays, &done, &found, rule);
        place = now;
    }
}

/// What [`act`] has done.
struct Act {
    /// The acceptors that were up.
    up: BTreeSet<u64>,
    /// Whether `lead` was called, and succeeded.
    leads: bool,
    /// The new slot, if `append` was called.
    slot: Option<u64>,
    appended: Option<Value>,
}

/// Calls `lead` or `append` with a random subset of the acceptors up.
///
/// `leader` tracks the last proposer whose `lead` succeeded, and is the diagram's lane for appends.
/// It starts out as `READER`.
fn act(log: &mut PaxosLog, leader: &mut u64, total: u64, n: usize, history: &mut History) -> Act {
    let slots = |log: &PaxosLog| {
        (0..=n as u64)
            .map(|slot| log.chosen(slot))
            .collect::<Vec<_>>()
    };
    let mut before = Vec::new();
    history.record(|_| before = slots(log));
    let leads = history.random.below(2) == 0;
    let mut up = history.some_of(total);
    if leads && up.len() as u64 <= total / 2 && history.random.below(5) > 0 {
        // Give most calls of `lead` a majority. The rest test what a failed `lead` leaves behind.
        up = (0..total).filter(|id| !up.contains(id)).collect();
    }
    (0..total).for_each(|id| log.fail_acceptor(id));
    up.iter().for_each(|&id| log.recover_acceptor(id));
    let mut act = Act {
        up: up.iter().copied().collect(),
        leads: false,
        slot: None,
        appended: None,
    };
    history.record_up(&up, total);
    if leads {
        let id = history.random.below(3) as u64;
        act.leads = log.lead(id);
        if act.leads {
            *leader = id;
        }
        history.record(|run| {
            run.step(id, "lead");
            run.set_state(id, if act.leads { "leads" } else { "fails" });
        });
    } else {
        let value = value(&format!("v{n}"));
        act.slot = log.append(value.clone());
        act.appended = Some(value);
        history.record(|run| {
            run.step(*leader, format!("append v{n}"));
            let state = act.slot.map(|slot| format!("slot {slot} is v{n}"));
            run.set_state(*leader, state.unwrap_or("returns None".to_owned()));
        });
    }
    history.record(|run| {
        for (slot, (before, now)) in before.iter().zip(slots(log)).enumerate() {
            if *before != now {
                let now = match now {
                    None => "open".to_owned(),
                    Some(value) if value.0.is_empty() => "empty".to_owned(),
                    Some(value) => text(&value),
                };
                run.step(READER, format!("chosen {slot}"));
                run.set_state(READER, format!("slot {slot} is {now}"));
            }
        }
    });
    act
}

/// Marks the steps that have put a value into the slot, or reported it.
fn mark_slot(history: &mut History, slot: usize) {
    history.mark_states(|state| state.starts_with(&format!("slot {slot} is ")));
}

#[test]
fn what_is_chosen_in_a_slot_stays() {
    let test = "what_is_chosen_in_a_slot_stays";
    all_keep_the_rule(test, (16, 300), |history, length| {
        let total = 3 + history.random.below(3) as u64;
        let mut log = PaxosLog::new(total as usize);
        let mut leader = READER;
        let mut known = vec![None; length];
        for n in 0..length {
            let slot = act(&mut log, &mut leader, total, n, history).slot;
            for (at, known) in known.iter_mut().enumerate() {
                if slot == Some(at as u64) {
                    note(
                        known,
                        value(&format!("v{n}")),
                        &format!("the value that append has chosen in slot {at}"),
                    )
                    .inspect_err(|_| mark_slot(history, at))?;
                }
                if let Some(value) = log.chosen(at as u64) {
                    note(
                        known,
                        value,
                        &format!("the value that the log reports in slot {at}"),
                    )
                    .inspect_err(|_| mark_slot(history, at))?;
                }
            }
        }
        Ok(known.iter().any(Option::is_some))
    });
}

#[test]
fn a_new_leader_leaves_no_gap() {
    all_keep_the_rule(
        "a_new_leader_leaves_no_gap",
        (10, 200),
        |history, length| {
            let total = 3 + history.random.below(3) as u64;
            let mut log = PaxosLog::new(total as usize);
            let mut leader = READER;
            for n in 0..length {
                let leads = act(&mut log, &mut leader, total, n, history).leads;
                let chosen = |slot: &usize| log.chosen(*slot as u64).is_some();
                let end = (0..length).rfind(chosen).filter(|_| leads);
                if let Some(gap) = (0..end.unwrap_or(0)).find(|slot| !chosen(slot)) {
                    history.record(|run| {
                        run.mark(leader);
                        run.step(READER, format!("chosen {gap}"));
                        run.set_state(READER, format!("slot {gap} is open"));
                        run.mark(READER);
                    });
                    return Err(format!(
                        "After a successful `lead`, slot {gap} has no value, although a later slot has one. A \
                         new leader must fill every gap. (1.8)"
                    ));
                }
            }
            Ok((0..length as u64).any(|slot| log.chosen(slot).is_some()))
        },
    );
}

/// Tracks which acceptors could have accepted each value.
#[derive(Default)]
struct Copies {
    by: BTreeMap<Value, BTreeSet<u64>>,
    /// The values of the current leader, which it may send again.
    of_leader: Vec<Value>,
}

impl Copies {
    fn note(&mut self, act: Act) {
        if act.leads {
            // The new leader may learn any value that a live acceptor has, and send it to the
            // others.
            self.of_leader.clear();
            let found = self.by.iter().filter(|(_, by)| !by.is_disjoint(&act.up));
            self.of_leader.extend(found.map(|(value, _)| value.clone()));
        }
        let is_append = act.appended.is_some();
        self.of_leader.extend(act.appended);
        if act.leads || is_append {
            for value in &self.of_leader {
                let by = self.by.entry(value.clone()).or_default();
                by.extend(&act.up);
            }
        }
    }
}

#[test]
fn a_log_reports_only_what_a_majority_has_accepted() {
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
    let test = "a_log_reports_only_what_a_majority_has_accepted";
    all_keep_the_rule(test, (10, 200), |history, length| {
        let total = 3 + history.random.below(3) as u64;
        let mut log = PaxosLog::new(total as usize);
        let mut leader = READER;
        let mut copies = Copies::default();
        let mut is_chosen = false;
        for n in 0..length {
            copies.note(act(&mut log, &mut leader, total, n, history));
            for slot in 0..length as u64 {
                let Some(value) = log.chosen(slot) else {
                    continue;
                };
                is_chosen = true;
                let Some(by) = copies.by.get(&value) else {
                    continue;
                };
                if 2 * by.len() as u64 <= total {
                    mark_slot(history, slot as usize);
                    return Err(format!(
                        "chosen({slot}): got {}, but at most the acceptors {by:?} have accepted this value. A \
                         log may report a value as chosen only if a majority has accepted it. (1.5)",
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
    let value_of = |slot: usize| match slot % 100 {
        99 => value(""),
        _ => value(&format!("v{slot}")),
    };
    for (chosen, begun) in [(MANY, 0), (40, 270)] {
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
        log.lead(1);
        log.append(value("last"));
        let found = Vec::from_iter(
            (0..expected.len()).map(|slot| log.chosen(slot as u64).as_ref().map(text)),
        );
        let mut done = format!(
            "{chosen} values reach the acceptors 0 and 1 of 3, and {begun} more only acceptor 1. The next leader is \
             elected without acceptor 0, and appends. The chosen values"
        );
        if found
            .iter()
            .zip(&expected)
            .all(|(found, expected)| found.is_none() || found == expected)
        {
            done = no_progress(done);
        }
        check_items(
            &done,
            &found,
            &expected,
            "If an acceptor reports a value for a slot, a new leader must get that value chosen in the same \
             slot, however long the log is. (1.8)",
        );
    }
}
