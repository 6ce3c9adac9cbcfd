//! Draws the events that led to a lost record, or to two primaries in one epoch.

use std::collections::BTreeSet;

use testbed::Recording;

/// A record that a client has tried to write.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Write {
    pub(crate) lsn: u64,
    pub(crate) text: String,
}

/// Something that happened in a run.
pub(crate) enum Event {
    Fault(String),
    /// A client calls `replicate_sync`.
    Write {
        node: u64,
        write: Write,
    },
    /// That call returns `Ok`.
    Acknowledged {
        node: u64,
        write: Write,
    },
    /// An append arrives.
    Append {
        from: u64,
        to: u64,
        epoch: u64,
        writes: Vec<Write>,
        accepted: bool,
    },
    /// A request for a vote arrives, from a candidate whose log ends at `last_lsn`.
    Ballot {
        from: u64,
        to: u64,
        epoch: u64,
        last_lsn: u64,
        granted: bool,
    },
    /// A granted vote arrives.
    Vote {
        from: u64,
        to: u64,
        epoch: u64,
    },
    /// The test first sees that a node is the elected primary of an epoch.
    Elected {
        node: u64,
        epoch: u64,
    },
    /// The last primary has another record, or none, where an acknowledged one belongs.
    Lost {
        node: u64,
        write: Write,
        held: Option<String>,
    },
}

/// Draws a run, unless it has neither lost a record nor elected two primaries in one epoch.
pub(super) fn draw(events: &[Event]) -> Option<Recording> {
    // Find out what went wrong first, because that decides which events matter.
    let mut drawing = Drawing::default();
    for event in events {
        match event {
            Event::Elected { node, epoch } => {
                if drawing.elected.iter().any(|(_, other)| other == epoch) {
                    drawing.split_epoch = Some(*epoch);
                }
                drawing.elected.insert((*node, *epoch));
            }
            Event::Lost { write, held, .. } => {
                drawing.lost = Some(write.clone());
                let lsn = write.lsn;
                drawing
                    .effective
                    .extend(held.clone().map(|text| Write { lsn, text }));
            }
            Event::Acknowledged { write, .. } => drawing.effective.push(write.clone()),
            Event::Append { writes, .. } => drawing.effective.extend_from_slice(writes),
            _ => {}
        }
    }
    if drawing.lost.is_none() && drawing.split_epoch.is_none() {
        return None;
    }

    for event in events {
        drawing.add(event);
    }
    Some(drawing.run)
}

/// A diagram of the faults, the elections that were won, and the writes at the lost record's LSN.
#[derive(Default)]
struct Drawing {
    run: Recording,
    lost: Option<Write>,
    /// The writes that were acknowledged, sent to another node or held in the end. Most others were
    /// refused.
    effective: Vec<Write>,
    /// The epoch that has two primaries.
    split_epoch: Option<u64>,
    /// Each primary with its epoch.
    elected: BTreeSet<(u64, u64)>,
    /// The steps that each node already shows, so that a retried call is drawn only once.
    drawn: BTreeSet<(u64, String)>,
}

impl Drawing {
    fn add(&mut self, event: &Event) {
        match event {
            Event::Fault(fault) => self.run.fault(fault),
            Event::Write { node, write }
                if self.is_at_lost_lsn(write) && self.effective.contains(write) =>
            {
                self.run
                    .step(*node, format!("a client writes {:?}", write.text));
                self.run
                    .set_state(*node, format!("writes LSN {}", write.lsn));
                self.run.send(*node, append_text(write));
            }
            Event::Acknowledged { node, write } if self.is_at_lost_lsn(write) => {
                self.run.step(*node, format!("write of {:?}", write.text));
                self.run
                    .set_state(*node, format!("Ok for LSN {}", write.lsn));
                if self.lost.as_ref() == Some(write) {
                    self.run.mark(*node);
                }
            }
            Event::Append {
                from,
                to,
                epoch,
                writes,
                accepted,
            } => {
                if let Some(write) = writes.iter().find(|write| self.is_at_lost_lsn(write)) {
                    self.add_append(*from, *to, *epoch, write, *accepted);
                }
            }
            Event::Ballot {
                from,
                to,
                epoch,
                last_lsn,
                granted,
            } if self.elected.contains(&(*from, *epoch)) => {
                self.add_ballot(*from, *to, *epoch, *last_lsn, *granted);
            }
            Event::Vote { from, to, epoch } if self.is_new_primary(*to, *epoch) => {
                self.run.receive(*to, *from, vote_text(*epoch));
                self.add_primary(*to, *epoch);
            }
            Event::Elected { node, epoch } if self.is_new_primary(*node, *epoch) => {
                self.run.step(*node, "is_confirmed");
                self.add_primary(*node, *epoch);
            }
            Event::Lost { node, write, held } => {
                self.run
                    .step(*node, format!("LSN {} at the end", write.lsn));
                let held = held
                    .as_ref()
                    .map_or("no record".to_owned(), |text| format!("{text:?}"));
                self.run.set_state(*node, format!("has {held}"));
                self.run.mark(*node);
            }
            _ => {}
        }
    }

    fn add_append(&mut self, from: u64, to: u64, epoch: u64, write: &Write, accepted: bool) {
        let verb = if accepted { "accepts" } else { "refuses" };
        let step = format!("{verb} {} in {epoch}", write.text);
        let is_new = self.drawn.insert((to, step));
        if is_new {
            self.run.receive(to, from, append_text(write));
            self.run.set_state(to, format!("{verb} LSN {}", write.lsn));
            self.run.send(to, append_text(write));
        }
    }

    fn add_ballot(&mut self, from: u64, to: u64, epoch: u64, last_lsn: u64, granted: bool) {
        let ballot = format!("Ballot for epoch {epoch}");
        if self.drawn.insert((from, ballot.clone())) {
            self.run
                .step(from, format!("its log ends at LSN {last_lsn}"));
            self.run.set_state(from, format!("stands in epoch {epoch}"));
            self.run.send(from, &ballot);
        }
        self.run.receive(to, from, ballot);
        let verb = if granted { "votes for" } else { "refuses" };
        self.run.set_state(to, format!("{verb} node {from}"));
        self.run.send(to, vote_text(epoch));
    }

    fn is_at_lost_lsn(&self, write: &Write) -> bool {
        self.lost.as_ref().is_some_and(|lost| lost.lsn == write.lsn)
    }

    fn is_new_primary(&self, node: u64, epoch: u64) -> bool {
        self.elected.contains(&(node, epoch)) && !self.drawn.contains(&(node, primary_text(epoch)))
    }

    fn add_primary(&mut self, node: u64, epoch: u64) {
        self.drawn.insert((node, primary_text(epoch)));
        self.run.set_state(node, primary_text(epoch));
        if self.split_epoch == Some(epoch) {
            self.run.mark(node);
        }
    }
}

fn append_text(write: &Write) -> String {
    format!("Append {:?}", write.text)
}

fn vote_text(epoch: u64) -> String {
    format!("vote in epoch {epoch}")
}

fn primary_text(epoch: u64) -> String {
    format!("primary in epoch {epoch}")
}
