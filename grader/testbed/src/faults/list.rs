//! The explicit list of faults with which the shrinker repeats a run.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::faults::instance::{Fault, FaultKind, PlannedFault};
use crate::network::fate::Fate;
use crate::process::{NO_NODE, NodeId};
use crate::time::micros;

/// Identifies a message as the `nth` on its link with this `text`. Unlike its sequence number, this
/// usually stays the same when an earlier fault is removed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Occurrence<'a> {
    pub(crate) text: &'a str,
    pub(crate) nth: u32,
}

/// A message's sender, its receiver, the [`hash`] of its text, and [`Occurrence::nth`].
pub(crate) type MessageKey = (NodeId, NodeId, u64, u32);

/// When and where a planned fault strikes, in place of what was drawn for it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Placement {
    pub(crate) begins: Duration,
    pub(crate) ends: Duration,
    /// The node to strike, for a fault that would have chosen it during the run.
    pub(crate) victim: NodeId,
}

/// The fates of individual messages, and the indices of the planned faults and choices to keep.
#[derive(Debug, Clone, Default)]
pub(crate) struct FaultList {
    messages: BTreeMap<MessageKey, Fate>,
    planned: Vec<u32>,
    placements: BTreeMap<u32, Placement>,
}

impl FaultList {
    pub(crate) fn new<'a>(faults: impl IntoIterator<Item = &'a Fault>) -> Self {
        let mut list = Self::default();
        for fault in faults {
            match fault {
                Fault::Lost {
                    from,
                    to,
                    message,
                    nth,
                } => {
                    list.fate_mut((*from, *to), message, *nth).lost = true;
                }
                Fault::Delayed {
                    from,
                    to,
                    message,
                    nth,
                    by,
                } => {
                    list.fate_mut((*from, *to), message, *nth).late_us = micros(*by);
                }
                Fault::Duplicated {
                    from,
                    to,
                    message,
                    nth,
                    late,
                } => {
                    list.fate_mut((*from, *to), message, *nth).copy_late_us = Some(micros(*late));
                }
                Fault::Planned(planned) => list.planned.push(planned.index),
            }
        }
        list
    }

    /// Adds the number of a choice or of a planned fault that the run keeps.
    pub(crate) fn keep(&mut self, index: u32) {
        self.planned.push(index);
    }

    /// Keeps a planned fault, and makes it strike exactly when and where `fault` says.
    pub(crate) fn pin(&mut self, fault: &PlannedFault) {
        let victim = match &fault.kind {
            FaultKind::Crash(node) | FaultKind::Stop(node) | FaultKind::Pause(node) => *node,
            FaultKind::Partition(side) if side.len() == 1 => side[0],
            _ => NO_NODE,
        };
        let placement = Placement {
            begins: fault.begins,
            ends: fault.ends,
            victim,
        };
        self.placements.insert(fault.index, placement);
        self.keep(fault.index);
    }

    pub(crate) fn placement(&self, index: u32) -> Option<Placement> {
        self.placements.get(&index).copied()
    }

    /// Adds `fate` to whatever already happens to a message.
    pub(crate) fn strike(&mut self, key: MessageKey, fate: Fate) {
        let known = self.messages.entry(key).or_default();
        known.lost |= fate.lost;
        known.late_us += fate.late_us;
        known.copy_late_us = known.copy_late_us.or(fate.copy_late_us);
        known.passes_cuts |= fate.passes_cuts;
        known.copy_passes_cuts |= fate.copy_passes_cuts;
    }

    /// Encodes the list for `replay`, with one line for the planned faults, and one for each
    /// placement and message.
    pub(crate) fn to_text(&self) -> String {
        let planned = self.planned.iter().map(|index| format!("{index} "));
        let placements = self.placements.iter().map(|(index, placement)| {
            let begins = micros(placement.begins);
            let ends = micros(placement.ends);
            format!("\n{index} {begins} {ends} {}", placement.victim)
        });
        let messages = self.messages.iter().map(|((from, to, hash, nth), fate)| {
            let [lost, passes, copy_passes] =
                [fate.lost, fate.passes_cuts, fate.copy_passes_cuts].map(u8::from);
            let late = fate.late_us;
            let copy = fate.copy_late_us.map_or(String::new(), |us| us.to_string());
            format!("\n{from} {to} {hash} {nth} {lost} {late} {passes} {copy_passes} {copy}")
        });
        planned.chain(placements).chain(messages).collect()
    }

    pub(crate) fn from_text(text: &str) -> Self {
        let mut lines = text.split('\n').map(|line| {
            let numbers = line.split_whitespace().flat_map(str::parse);
            numbers.collect::<Vec<u64>>()
        });
        let mut list = Self::default();
        for index in lines.next().unwrap_or_default() {
            list.keep(index as u32);
        }
        for numbers in lines {
            if let [index, begins, ends, victim] = numbers[..] {
                let placement = Placement {
                    begins: Duration::from_micros(begins),
                    ends: Duration::from_micros(ends),
                    victim,
                };
                list.placements.insert(index as u32, placement);
            } else if let Some((fields, copy)) = numbers.split_first_chunk() {
                let [from, to, hash, nth, lost, late_us, passes, copy_passes] = *fields;
                let fate = Fate {
                    lost: lost == 1,
                    late_us,
                    copy_late_us: copy.first().copied(),
                    passes_cuts: passes == 1,
                    copy_passes_cuts: copy_passes == 1,
                };
                list.strike((from, to, hash, nth as u32), fate);
            }
        }
        list
    }

    fn fate_mut(&mut self, (from, to): (NodeId, NodeId), text: &str, nth: u32) -> &mut Fate {
        self.messages
            .entry((from, to, hash(text), nth))
            .or_default()
    }

    pub(crate) fn has_message_faults(&self) -> bool {
        !self.messages.is_empty()
    }

    /// Whether the list includes the planned fault `index`.
    pub(crate) fn includes_planned(&self, index: u32) -> bool {
        self.planned.contains(&index)
    }

    /// Returns the fate of a message, or `None` if no listed fault affects it.
    pub(crate) fn find(
        &self,
        (from, to): (NodeId, NodeId),
        occurrence: Option<Occurrence<'_>>,
    ) -> Option<Fate> {
        let Occurrence { text, nth } = occurrence?;
        self.messages.get(&(from, to, hash(text), nth)).copied()
    }
}

/// Computes the 64-bit FNV-1a hash of `text`.
pub(crate) fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    })
}

/// Splits a message's `fate` into faults that the shrinker can remove one by one.
pub(crate) fn faults_of(
    fate: Fate,
    (from, to): (NodeId, NodeId),
    occurrence: Occurrence<'_>,
) -> Vec<Fault> {
    let message = occurrence.text.to_string();
    let nth = occurrence.nth;
    if fate.lost {
        return vec![Fault::Lost {
            from,
            to,
            message,
            nth,
        }];
    }
    let mut faults = Vec::new();
    if let Some(late) = fate.copy_late_us {
        let late = Duration::from_micros(late);
        let message = message.clone();
        faults.push(Fault::Duplicated {
            from,
            to,
            message,
            nth,
            late,
        });
    }
    if fate.late_us > 0 {
        let by = Duration::from_micros(fate.late_us);
        faults.push(Fault::Delayed {
            from,
            to,
            message,
            nth,
            by,
        });
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::{FaultList, Occurrence, faults_of, hash};
    use crate::faults::instance::Fault;
    use crate::faults::source::FaultSource;
    use crate::network::Network;
    use crate::network::fate::Fate;
    use crate::random::draws::Draws;

    #[test]
    fn fates_survive_a_round_trip_through_a_list() {
        let fate = |lost, late_us, copy_late_us| Fate {
            lost,
            late_us,
            copy_late_us,
            ..Fate::default()
        };
        let lost = fate(true, 0, None);
        let late = fate(false, 7, None);
        let late_and_copied = fate(false, 8, Some(9));
        let copied = fate(false, 0, Some(0));
        let fates = [lost, late, late_and_copied, copied];
        let say = |nth| Occurrence { text: "hello", nth };
        let faults: Vec<Fault> = (1..)
            .zip(fates)
            .flat_map(|(nth, fate)| faults_of(fate, (3, 4), say(nth)))
            .collect();
        assert_eq!(faults.len(), 5);
        let written = FaultList::new(&faults).to_text();
        let listed = FaultSource::Listed(FaultList::from_text(&written));
        let fate_of =
            |link, occurrence| listed.fate(&Draws::new(0), &Network::new(), link, occurrence);
        for (nth, fate) in (1..).zip(fates) {
            assert_eq!(fate_of((3, 4, 99), Some(say(nth))), fate);
        }
        let fault_free = Fate::default();
        assert_eq!(fate_of((4, 3, 1), Some(say(1))), fault_free);
        let other_text = Occurrence {
            text: "hallo",
            nth: 1,
        };
        assert_eq!(fate_of((3, 4, 1), Some(other_text)), fault_free);
        assert_eq!(fate_of((3, 4, 1), None), fault_free);
        assert!(listed.needs_message_text());
        assert!(!FaultSource::Listed(FaultList::new(&[])).needs_message_text());
        assert!(!FaultSource::Drawn.needs_message_text());
    }

    #[test]
    fn the_hash_is_fnv() {
        // From the published test vectors of FNV-1a, 64 bits.
        assert_eq!(hash(""), 0xcbf2_9ce4_8422_2325);
        assert_eq!(hash("foobar"), 0x8594_4171_f739_67e8);
    }
}
