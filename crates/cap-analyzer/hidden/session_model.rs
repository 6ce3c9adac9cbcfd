//! A model of what each client has seen, and the essential rules of 1.6 that follow from it.

use std::collections::BTreeMap;

use testbed::BrokenRule;

use super::calls::{Call, Client};
use super::observed::{Observed, records_of, version_text};
use super::reference::ConsistencyLevel::{
    self, Causal, Eventual, Linearizable, Sequential, Session,
};
use super::reference::{SessionGuarantees, Version};
use super::rules::EVENTUAL_READS_ARE_LOCAL;

const READ_YOUR_WRITES: &str = "This session has `read_your_writes`, so the client must not read \
    an older value than one that it has written. (1.6)";
const MONOTONIC_READS: &str = "This session has `monotonic_reads`, so the client must not read an \
    older value than one that it has already read. (1.6)";
const CAUSAL_SEES_WRITES: &str = "At `Causal` and stronger levels, a client must not read an \
    older value than one that it has written, whatever guarantees its session has. (1.6)";
const CAUSAL_SEES_READS: &str = "At `Causal` and stronger levels, a client must not read an older \
    value than one that it has already read, whatever guarantees its session has. (1.6)";
const CAUSAL_SEES_CAUSES: &str = "This client has read a record whose writer knew of the expected \
    value. At `Causal` and stronger levels, the client must not read anything older than what \
    that writer knew. (1.6)";
const MONOTONIC_WRITES: &str = "With `monotonic_writes`, a write must get a higher version than \
    the client's earlier writes to that key. Earlier writes that got no answer count too. (1.6)";
const WRITES_FOLLOW_READS: &str = "A write must get a higher version than any value of that key \
    which the client has read. Otherwise the older value would win. (1.6)";
const WRITES_FOLLOW_CAUSES: &str = "This client has read a record whose `causes` list a version \
    of this key. The client's write must get a higher version than that one. (1.6)";
const UNRESTRICTED_READ: &str = "Nothing that this client has seen restricts this read, so the \
    read must not be refused. (1.6)";
const SERVED_IF_REACHABLE: &str = "A `Session` or `Causal` read must not be refused if a \
    reachable node has a value that is new enough for this client. (1.6)";

/// Applies a call to the model, and reports a read that returned less than its client must see.
pub(crate) fn no_stale_read(clients: &mut Clients, step: &Observed<'_>) -> Option<BrokenRule> {
    let violation = clients.find_stale_read(step);
    clients.record(step);
    violation
}

/// Applies a call to the model, and reports a write that would lose to one that it must follow.
pub(crate) fn no_lost_write(clients: &mut Clients, step: &Observed<'_>) -> Option<BrokenRule> {
    let violation = clients.find_lost_write(step);
    clients.record(step);
    violation
}

/// Applies a call to the model, and reports a refused weaker read that some node could answer.
pub(crate) fn no_needless_refusal(
    clients: &mut Clients,
    step: &Observed<'_>,
) -> Option<BrokenRule> {
    let violation = clients.find_needless_refusal(step);
    clients.record(step);
    violation
}

/// Returns the version under which the value of a read is stored. The read may report a wrong one.
fn version_read(step: &Observed<'_>, key: &str) -> Option<Version> {
    let value = step.outcome.success()?.value.as_ref()?;
    let record = records_of(&step.before.replicas, key).find(|record| record.value == *value)?;
    Some(record.version)
}

/// The newest known version of each key.
#[derive(Clone, Default)]
struct Versions(BTreeMap<&'static str, Version>);

impl Versions {
    fn get(&self, key: &str) -> Option<Version> {
        self.0.get(key).copied()
    }

    fn raise(&mut self, key: &'static str, version: Version) {
        let known = self.0.entry(key).or_insert(version);
        *known = version.max(*known);
    }

    fn merge(&mut self, other: &Self) {
        for (&key, &version) in &other.0 {
            self.raise(key, version);
        }
    }

    fn without(mut self, key: &str) -> Self {
        self.0.remove(key);
        self
    }
}

/// What a record lists in its `causes`.
struct Causes {
    required: Versions,
    /// Also has the record's own key, which the handout makes optional.
    permitted: Versions,
}

/// What one client has seen.
#[derive(Clone, Default)]
struct Knowledge {
    guarantees: SessionGuarantees,
    read: Versions,
    /// The client's confirmed writes.
    written: Versions,
    /// The client's writes that some node has stored, including unconfirmed ones.
    stored: Versions,
    /// The causes of the records that the client has read.
    causes: Versions,
    /// The causes that those records were permitted to list.
    permitted_causes: Versions,
}

impl Knowledge {
    fn seen(&self) -> Versions {
        let mut seen = self.causes.clone();
        seen.merge(&self.read);
        seen.merge(&self.written);
        seen
    }

    /// Returns the oldest version that a read may return.
    fn read_floor(&self, key: &str, level: ConsistencyLevel) -> Option<Version> {
        match level {
            Eventual => None,
            Session => {
                let mut floor = None;
                if self.guarantees.monotonic_reads {
                    floor = self.read.get(key);
                }
                if self.guarantees.read_your_writes {
                    floor = floor.max(self.written.get(key));
                }
                floor
            }
            Causal | Sequential | Linearizable => self.seen().get(key),
        }
    }

    /// Returns the version that a write must exceed.
    fn write_floor(&self, key: &str) -> Option<Version> {
        let floor = self.read.get(key).max(self.causes.get(key));
        if self.guarantees.monotonic_writes {
            floor.max(self.written.get(key)).max(self.stored.get(key))
        } else {
            floor
        }
    }
}

/// What the clients of one run have seen. The model works out the causes by itself, since those in
/// the submission's records may be wrong.
#[derive(Default)]
pub(crate) struct Clients {
    known: BTreeMap<Client, Knowledge>,
    /// The causes of each written value.
    causes: BTreeMap<Vec<u8>, Causes>,
    /// The value of each key and version, for failure messages.
    values: BTreeMap<(&'static str, Version), String>,
}

impl Clients {
    fn knowledge_of(&self, client: Client) -> Knowledge {
        self.known.get(&client).cloned().unwrap_or_default()
    }

    fn record(&mut self, step: &Observed<'_>) {
        match *step.call {
            Call::NewSession(client, guarantees) => {
                let knowledge = Knowledge {
                    guarantees,
                    ..Knowledge::default()
                };
                self.known.insert(client, knowledge);
            }
            Call::CopySession { from, to } => {
                self.known.insert(to, self.knowledge_of(from));
            }
            Call::Write { client, key, .. } => self.record_write(step, client, key),
            Call::Read { client, key, .. } => self.record_read(step, client, key),
            _ => {}
        }
    }

    fn record_write(&mut self, step: &Observed<'_>, client: Client, key: &'static str) {
        let writer = self.known.entry(client).or_default();
        let mut causes = Causes {
            required: writer.seen().without(key),
            permitted: writer.seen(),
        };
        causes.permitted.merge(&writer.permitted_causes);
        self.causes.insert(step.value.into(), causes);

        if let Some(version) = step.stored_version() {
            writer.stored.raise(key, version);
            self.values.insert((key, version), step.value.to_owned());
            if step.outcome.success().is_some() {
                writer.written.raise(key, version);
            }
        }
    }

    fn record_read(&mut self, step: &Observed<'_>, client: Client, key: &'static str) {
        if let Some(result) = step.outcome.success()
            && let Some(version) = version_read(step, key)
            && let Some(value) = &result.value
        {
            let reader = self.known.entry(client).or_default();
            reader.read.raise(key, version);
            if let Some(causes) = self.causes.get(value) {
                reader.causes.merge(&causes.required);
                reader.permitted_causes.merge(&causes.permitted);
            }
        }
    }

    fn find_stale_read(&self, step: &Observed<'_>) -> Option<BrokenRule> {
        let Call::Read { client, key, level } = *step.call else {
            return None;
        };
        step.outcome.success()?;
        let version = version_read(step, key);
        let reader = self.known.get(&client)?;
        let floor = reader.read_floor(key, level);
        if version >= floor {
            return None;
        }

        let missed_own_write = reader.written.get(key) == floor;
        let rule = match level {
            Session if missed_own_write && reader.guarantees.read_your_writes => READ_YOUR_WRITES,
            Session => MONOTONIC_READS,
            _ if missed_own_write => CAUSAL_SEES_WRITES,
            _ if reader.read.get(key) == floor => CAUSAL_SEES_READS,
            _ => CAUSAL_SEES_CAUSES,
        };
        Some(BrokenRule {
            what: "the result".to_owned(),
            found: self.describe(key, version),
            expected: format!("{}, a newer one, or an error", self.describe(key, floor)),
            rule,
        })
    }

    fn find_lost_write(&self, step: &Observed<'_>) -> Option<BrokenRule> {
        let Call::Write { client, key, .. } = *step.call else {
            return None;
        };
        let version = step.stored_version()?;
        let writer = self.known.get(&client)?;
        let floor = writer.write_floor(key);
        if Some(version) > floor {
            return None;
        }

        let rule = if writer.guarantees.monotonic_writes && writer.stored.get(key) == floor {
            MONOTONIC_WRITES
        } else if writer.read.get(key) == floor {
            WRITES_FOLLOW_READS
        } else {
            WRITES_FOLLOW_CAUSES
        };
        Some(BrokenRule {
            what: "the write's version".to_owned(),
            found: format!("{version:?}"),
            expected: format!("a version above that of {}", self.describe(key, floor)),
            rule,
        })
    }

    fn find_needless_refusal(&self, step: &Observed<'_>) -> Option<BrokenRule> {
        let Call::Read { client, key, level } = *step.call else {
            return None;
        };
        if level >= Sequential || step.outcome.success().is_some() {
            return None;
        }

        let reader = self.knowledge_of(client);
        let mut floor = reader.read_floor(key, level);
        if level == Causal {
            floor = floor.max(reader.permitted_causes.get(key));
        }
        let answers = step.before.answers(key);
        let (node, _) = answers
            .iter()
            .find(|(_, record)| record.as_ref().map(|record| record.version) >= floor)?;

        let rule = match level {
            Eventual => EVENTUAL_READS_ARE_LOCAL,
            _ if floor.is_none() => UNRESTRICTED_READ,
            _ => SERVED_IF_REACHABLE,
        };
        Some(BrokenRule {
            what: "the result".to_owned(),
            found: step.outcome.text(),
            expected: format!("the value of node {node}, which is reachable"),
            rule,
        })
    }

    /// Formats a version, together with its value if that is known.
    fn describe(&self, key: &'static str, version: Option<Version>) -> String {
        match version.and_then(|version| self.values.get(&(key, version))) {
            Some(value) => format!("{value:?} with {}", version_text(version)),
            None => version_text(version),
        }
    }
}
