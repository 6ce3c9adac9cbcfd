// This file is compiled twice: once with `api` as the reference, and once as the submission.

use std::collections::{BTreeMap, BTreeSet};

use testbed::{Side, View};

use super::{Call, NODES, NewClocks, Shown, with_plain_names};
use api::{ClockError, VectorClock};

pub struct Clocks {
    clocks: [VectorClock; 3],
    /// For each clock, whether it is still untouched by any call.
    is_new: [bool; 3],
    /// All nodes that the calls name.
    nodes: BTreeSet<String>,
    shown: &'static [Shown],
}

impl Clocks {
    pub fn new(shown: &'static [Shown]) -> Self {
        Self {
            clocks: [(); 3].map(|()| VectorClock::new()),
            is_new: [true; 3],
            nodes: NODES.map(str::to_owned).into(),
            shown,
        }
    }

    fn counts(&self, clock: &VectorClock) -> BTreeMap<&String, u64> {
        let counts = self.nodes.iter().map(|node| (node, clock.get(node)));
        counts.filter(|(_, count)| *count > 0).collect()
    }
}

impl Side<Call> for Clocks {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let (Call::Tick { clock, .. }
        | Call::Merge { clock, .. }
        | Call::Clone { clock, .. }
        | Call::Read { clock, .. }) = call;
        self.is_new[*clock] = false;
        match call {
            Call::Tick { clock, nodes } => {
                self.nodes.extend(nodes.iter().cloned());
                nodes.iter().for_each(|node| self.clocks[*clock].tick(node));
            }
            Call::Merge {
                clock,
                other,
                local_node,
            } => {
                let message = self.clocks[*other].clone();
                self.clocks[*clock].merge(&message, local_node);
            }
            Call::Clone { clock, of } => self.clocks[*clock] = self.clocks[*of].clone(),
            Call::Read { clock, json } => {
                let decoded = VectorClock::from_bytes(json.as_bytes());
                let is_accepted = decoded.is_ok();
                let result = match decoded {
                    Ok(read) => {
                        self.clocks[*clock] = read;
                        "Ok"
                    }
                    Err(ClockError::DeserializationError(_)) => "DeserializationError",
                    Err(ClockError::SerializationError(_)) => "SerializationError",
                };
                let rule = "`from_bytes` must accept an input if all of these hold, and refuse it \
                            otherwise: the input is one whole JSON object, no node appears twice, \
                            and every count fits in a `u64`. (1.7, 1.9)";
                view.equal("from_bytes()", format_args!("{result}"), rule);
                // The handout says what `from_bytes` must reject, but not what `Deserialize` must,
                // so try the latter only on valid input.
                if is_accepted {
                    let by_serde = serde_json::from_str::<VectorClock>(json);
                    let is_same = serde_json::from_reader::<_, VectorClock>(json.as_bytes())
                        .is_ok_and(|read| self.counts(&read) == self.counts(&self.clocks[*clock]));
                    let rule = "`Deserialize` must accept every clock that `from_bytes` accepts, \
                                and read the same counts. (1.7)";
                    view.equal("serde_json::from_str().is_ok()", by_serde.is_ok(), rule);
                    view.equal(
                        "whether serde_json::from_reader() finds the same counts",
                        is_same,
                        rule,
                    );
                    if self.shown.contains(&Shown::Nodes) {
                        let nodes = by_serde.ok().map(|read| read.known_nodes());
                        let rule = "A count of 0 means the same as no entry, for `Deserialize` as \
                                    for `from_bytes`. (1.8)";
                        view.equal("known_nodes() after serde_json::from_str()", nodes, rule);
                    }
                }
            }
        }
        self.apply(&NewClocks, view);
    }
}

/// Records the state of the clocks without making a call.
impl Side<NewClocks> for Clocks {
    fn apply(&mut self, _: &NewClocks, view: &mut View) {
        for (number, clock) in self.clocks.iter().enumerate() {
            let name = |method: &str| format!("clock{number}.{method}");
            if self.shown.contains(&Shown::Counts) {
                let rule = "A tick adds 1 to its node's count. A merge takes the greater of the \
                            two counts for each node, and then ticks the local node. (1.3, 1.4)";
                view.equal(name("get() of each node"), self.counts(clock), rule);
            }
            if self.shown.contains(&Shown::Nodes) {
                let rule = "`known_nodes` lists every node whose count is above 0, in ascending \
                            order. (1.3)";
                view.equal(name("known_nodes()"), clock.known_nodes(), rule);
            }
            if self.shown.contains(&Shown::Order) {
                let next = (number + 1) % 3;
                let other = &self.clocks[next];
                let new = match (self.is_new[number], self.is_new[next]) {
                    (true, true) => ", where both are VectorClock::new()",
                    (true, false) => ", where the first is VectorClock::new()",
                    (false, true) => ", where the second is VectorClock::new()",
                    (false, false) => "",
                };
                let name = |method: &str| name(&format!("{method}(&clock{next}){new}"));
                let rule = "A clock happened before another if none of its counts is greater and \
                            at least one is smaller. If each has a greater count, they are \
                            concurrent. A missing count is 0. (1.5)";
                view.equal(name("compare"), clock.compare(other), rule);
                view.equal(name("happened_before"), clock.happened_before(other), rule);
                let is_concurrent = clock.is_concurrent_with(other);
                view.equal(name("is_concurrent_with"), is_concurrent, rule);
                view.equal(name("partial_cmp"), clock.partial_cmp(other), rule);
                view.equal(name("eq"), clock == other, rule);
                view.equal(
                    name("le, ge and gt"),
                    (clock <= other, clock >= other, clock > other),
                    rule,
                );
            }
            if self.shown.contains(&Shown::Bytes) {
                let bytes = clock.to_bytes();
                let rule = "`to_bytes` writes one JSON object without white space. It lists the \
                            nodes in ascending order, and leaves out counts of 0. (1.7, 1.8)";
                let text = with_plain_names(&String::from_utf8_lossy(&bytes));
                view.equal(name("to_bytes()"), format_args!("{text}"), rule);
                let text = serde_json::to_string(clock).unwrap_or_else(|error| error.to_string());
                let text = with_plain_names(&text);
                let rule = "`Serialize` must write the same JSON as `to_bytes`. (1.7)";
                view.equal(
                    name("serde_json::to_string()"),
                    format_args!("{text}"),
                    rule,
                );
            }
        }
    }
}
