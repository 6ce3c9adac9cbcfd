//! An instance and a log. They hold their acceptors themselves, so the only fault is that an
//! acceptor is down for some calls.

use std::collections::BTreeMap;

use paxos_engine::{ConsensusResult, PaxosInstance, PaxosLog, Value};
use testbed::campaign::{Fault, Injector};
use testbed::{Random, block_on, ms};

/// The number of calls during which acceptors fail. Two fault-free calls follow.
const CALLS: u64 = 14;
/// The numbers of acceptors, from which the seed picks one.
const SIZES: [usize; 10] = [1, 2, 3, 3, 3, 4, 5, 5, 6, 9];

struct Acceptors<'a> {
    faults: &'a Injector,
    /// For each acceptor, the call before which it recovers.
    down_until: Vec<u64>,
}

impl<'a> Acceptors<'a> {
    fn new(faults: &'a Injector) -> Self {
        let total = SIZES[faults.seed() as usize % SIZES.len()];
        let down_until = vec![0; total];
        Self { faults, down_until }
    }

    /// Tells `set_up` which acceptors answer this call, and returns whether they are a majority.
    /// From call `CALLS` on, all do.
    fn before_call(&mut self, call: u64, mut set_up: impl FnMut(u64, bool)) -> bool {
        if call == CALLS {
            self.faults.stop();
        }
        let mut up = 0;
        for (id, until) in (0..).zip(&mut self.down_until) {
            let step = format!("acceptor {id}");
            if let Some(mut crash) = self.faults.at(step, &[Fault::Crash]) {
                // A millisecond stands for a call.
                let calls = crash.duration(ms(1), ms(CALLS)).as_millis() as u64;
                *until = CALLS.min(call + calls);
            }
            set_up(id, *until <= call);
            up += usize::from(*until <= call);
        }
        2 * up > self.down_until.len()
    }

    /// Whether some majority of the acceptors answers `call`, but was down for the `earlier` call.
    fn can_miss(&self, earlier: &[bool], call: u64) -> bool {
        let is_up = self.up_at(call).into_iter().zip(earlier);
        2 * is_up.filter(|(now, before)| *now && !**before).count() > self.down_until.len()
    }

    fn up_at(&self, call: u64) -> Vec<bool> {
        self.down_until.iter().map(|until| *until <= call).collect()
    }
}

fn value_of(call: u64) -> Value {
    Value(vec![call as u8])
}

pub(crate) fn instance(faults: &Injector) -> Result<(), String> {
    let mut acceptors = Acceptors::new(faults);
    let mut random = Random::from_seed(faults.seed());
    let mut instance = PaxosInstance::new(0, acceptors.down_until.len(), 1);
    let mut chosen = None;
    // In the end one proposer is alone, and has two attempts.
    for call in 0..CALLS + 2 {
        let has_majority = acceptors.before_call(call, |id, is_up| match is_up {
            true => instance.recover_acceptor(id),
            false => instance.fail_acceptor(id),
        });
        let proposer = if call < CALLS { random.below(3) } else { 0 };
        let result = block_on(instance.propose_as(proposer as u64, value_of(call)));
        faults.note(format_args!("call {call}, proposer {proposer}: {result:?}"));

        let is_right = match &result {
            ConsensusResult::Chosen(value) => {
                let is_proposed = (0..=call).any(|earlier| *value == value_of(earlier));
                let first = chosen.get_or_insert(value.clone());
                has_majority && is_proposed && value == first
            }
            ConsensusResult::Conflict(_) => has_majority && call <= CALLS,
            ConsensusResult::NoQuorum => !has_majority,
        };
        let learned = instance.learned(0);
        if !is_right || learned != chosen {
            return Err(format!(
                "call {call} (a majority answers: {has_majority}): got {result:?}, and the learner \
                 knows {learned:?}; expected the result that 1.7 describes, and no value but \
                 {chosen:?}"
            ));
        }
    }
    Ok(())
}

pub(crate) fn log(faults: &Injector) -> Result<(), String> {
    let mut acceptors = Acceptors::new(faults);
    let mut random = Random::from_seed(faults.seed());
    let mut log = PaxosLog::new(acceptors.down_until.len());
    let mut model = LogModel::default();
    for call in 0..CALLS + 2 {
        let has_majority = acceptors.before_call(call, |id, is_up| match is_up {
            true => log.recover_acceptor(id),
            false => log.fail_acceptor(id),
        });
        let context = format!("call {call} (a majority answers: {has_majority})");

        // The two fault-free calls are a `lead` and an `append`.
        let is_lead = call == CALLS || (call < CALLS && random.below(3) == 0);
        if is_lead {
            let leads = log.lead(random.below(3) as u64);
            faults.note(format_args!("{context}: lead returns {leads}"));
            assert_eq!(leads, has_majority, "{context}: lead (1.8)");
            model.has_leader = leads;
        } else {
            let round_trips = log.round_trips();
            let slot = log.append(value_of(call));
            faults.note(format_args!("{context}: append returns {slot:?}"));
            if model.has_leader {
                let cost = log.round_trips() - round_trips;
                assert_eq!(cost, 1, "{context}: the round trips of an append (1.8)");
            }
            let is_right = match slot {
                Some(slot) => has_majority && !model.chosen.contains_key(&slot),
                None => !(has_majority && model.has_leader),
            };
            assert!(
                is_right,
                "{context}: append returns {slot:?}, expected a free slot with a leader and a \
                 majority, else None (1.8)"
            );
            model.record_append(value_of(call), slot, acceptors.up_at(call));
        }

        let now: Slots = (0..=call)
            .filter_map(|slot| Some((slot, log.chosen(slot)?)))
            .collect();
        let explain = |expected| format!("{context}: the log is {now:?}, expected {expected}");
        model.check_values(&now).map_err(explain)?;
        if is_lead && model.has_leader {
            model
                .check_takeover(&now, &acceptors, call)
                .map_err(explain)?;
            model.unfinished.clear();
        }
        model.chosen = now;
    }
    Ok(())
}

/// The chosen value of each slot that has one.
type Slots = BTreeMap<u64, Value>;

/// What the caller of a log knows. An error of its checks says what was expected.
#[derive(Default)]
struct LogModel {
    chosen: Slots,
    /// Whether the last `lead` has succeeded.
    has_leader: bool,
    appended: Vec<Value>,
    /// The values that the leader has sent to a minority, each with the acceptors that were up.
    unfinished: BTreeMap<Value, Vec<bool>>,
}

impl LogModel {
    fn record_append(&mut self, value: Value, slot: Option<u64>, up: Vec<bool>) {
        self.appended.push(value.clone());
        if let Some(slot) = slot {
            self.chosen.insert(slot, value);
        } else if self.has_leader {
            self.unfinished.insert(value, up);
        }
    }

    fn check_values(&self, now: &Slots) -> Result<(), String> {
        for (slot, value) in &self.chosen {
            if now.get(slot) != Some(value) {
                return Err(format!("all of {:?} (1.6)", self.chosen));
            }
        }
        for value in now.values().filter(|value| !value.0.is_empty()) {
            let copies = now.values().filter(|other| *other == value).count();
            if copies > 1 || !self.appended.contains(value) {
                return Err("only values that were appended, each once (1.8)".to_owned());
            }
        }
        Ok(())
    }

    fn check_takeover(
        &self,
        now: &Slots,
        acceptors: &Acceptors<'_>,
        call: u64,
    ) -> Result<(), String> {
        if now.keys().copied().ne(0..now.len() as u64) {
            return Err("no gap after a new leader (1.8)".to_owned());
        }
        for (value, were_up) in &self.unfinished {
            let is_chosen = now.values().any(|other| other == value);
            if !is_chosen && !acceptors.can_miss(were_up, call) {
                return Err(format!(
                    "{value:?} in it, which every majority reports (1.8)"
                ));
            }
        }
        Ok(())
    }
}
