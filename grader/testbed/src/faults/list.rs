//! The explicit list of faults with which the shrinker repeats a run.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::faults::instance::Fault;
use crate::network::fate::Fate;
use crate::process::NodeId;
use crate::time::micros;

/// Identifies a message as the `nth` on its link with this `text`. Unlike its sequence number, this
/// usually stays the same when an earlier fault is removed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Occurrence<'a> {
    pub(crate) text: &'a str,
    pub(crate) nth: u32,
}

/// The fates of individual messages, and the indices of the planned faults and choices to keep.
#[derive(Debug, Clone, Default)]
pub(crate) struct FaultList {
    /// The key is the sender, the receiver, the [`hash`] of the text, and [`Occurrence::nth`].
    messages: BTreeMap<(NodeId, NodeId, u64, u32), Fate>,
    planned: Vec<u32>,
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

    /// Adds the number of a choice that the run keeps.
    pub(crate) fn keep(&mut self, choice: u32) {
        self.planned.push(choice);
    }

    /// Encodes the list for `replay`, with one line for the planned faults and one for each
    /// message.
    pub(crate) fn to_text(&self) -> String {
        let planned = self.planned.iter().map(|index| format!("{index} "));
        let messages = self.messages.iter().map(|((from, to, hash, nth), fate)| {
            let lost = u8::from(fate.lost);
            let late = fate.late_us;
            let copy = fate.copy_late_us.map_or(String::new(), |us| us.to_string());
            format!("\n{from} {to} {hash} {nth} {lost} {late} {copy}")
        });
        planned.chain(messages).collect()
    }

    pub(crate) fn from_text(text: &str) -> Self {
        let mut lines = text.split('\n').map(|line| {
            let numbers = line.split_whitespace().flat_map(str::parse);
            numbers.collect::<Vec<u64>>()
        });
        let planned = lines.next().unwrap_or_default();
        let messages = lines.filter_map(|numbers| {
            let (&[from, to, hash, nth, lost, late_us], copy) = numbers.split_first_chunk()?;
            let fate = Fate {
                lost: lost == 1,
                late_us,
                copy_late_us: copy.first().copied(),
            };
            Some(((from, to, hash, nth as u32), fate))
        });
        Self {
            messages: messages.collect(),
            planned: planned.into_iter().map(|index| index as u32).collect(),
        }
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
        let fates = [
            Fate {
                lost: true,
                ..Fate::default()
            },
            Fate {
                late_us: 7,
                ..Fate::default()
            },
            Fate {
                late_us: 8,
                copy_late_us: Some(9),
                ..Fate::default()
            },
            Fate {
                copy_late_us: Some(0),
                ..Fate::default()
            },
        ];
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
        assert_eq!(
            fate_of(
                (3, 4, 1),
                Some(Occurrence {
                    text: "hallo",
                    nth: 1
                })
            ),
            fault_free
        );
        assert_eq!(fate_of((3, 4, 1), None), fault_free);
        assert!(
            listed.needs_message_text()
                && !FaultSource::Listed(FaultList::new(&[])).needs_message_text()
        );
        assert!(!FaultSource::Drawn.needs_message_text());
    }

    #[test]
    fn the_hash_is_fnv() {
        // From the published test vectors of FNV-1a, 64 bits.
        assert_eq!(hash(""), 0xcbf2_9ce4_8422_2325);
        assert_eq!(hash("foobar"), 0x8594_4171_f739_67e8);
    }
}
