//! Many commands in one write and one message. This goes beyond the handout, and is not graded.

use crate::payload::Payload;
use crate::{Effect, RaftMember, RaftState};

// solution
impl RaftMember {
    /// Proposes commands in their order, with one `Write` and one message to each follower for all
    /// of them. Returns nothing if this member does not lead, or if there is no command.
    pub fn propose_batch(&mut self, commands: Vec<Vec<u8>>) -> Vec<Effect> {
        if self.state() != RaftState::Leader || commands.is_empty() {
            return Vec::new();
        }
        let term = self.current_term();
        let first = self.log.last_index() + 1;
        for command in commands {
            self.log.append(term, Payload::Command(command).encode());
        }
        self.replicate(first)
    }
}
// end solution

#[cfg(test)]
mod tests {
    use crate::{Disk, Effect, Message, RaftMember, RaftState, Write};

    /// Takes the first message that the effects send.
    fn sent(effects: Vec<Effect>) -> Message {
        let message = effects.into_iter().find_map(|effect| match effect {
            Effect::Send { message, .. } => Some(message),
            _ => None,
        });
        message.expect("the effects should send a message")
    }

    /// The members 1 and 2, once 1 leads and has committed its empty entry.
    fn leader_and_follower() -> (RaftMember, RaftMember) {
        let [mut leader, mut follower] =
            [1, 2].map(|id| RaftMember::start(id, Disk::new([1, 2].into())));
        let mut effects = Vec::new();
        while leader.state() == RaftState::Follower {
            effects = leader.tick();
        }
        // One round trip for the vote, and one for the entry.
        for _ in 0..2 {
            effects = leader.receive(2, sent(follower.receive(1, sent(effects))));
        }
        (leader, follower)
    }

    #[test]
    fn a_batch_takes_one_write_and_one_round_trip() {
        let (mut leader, mut follower) = leader_and_follower();
        let effects = leader.propose_batch(vec![vec![7], vec![], vec![9]]);
        assert!(
            matches!(
                &effects[..],
                [Effect::Write(Write::Entries(entries)), Effect::Send { .. }] if entries.len() == 3
            ),
            "expected one write of three entries, then one message; got {effects:?}"
        );
        let effects = leader.receive(2, sent(follower.receive(1, sent(effects))));
        let applied = effects.into_iter().filter_map(|effect| match effect {
            Effect::Apply { index, command } => Some((index, command)),
            _ => None,
        });
        assert_eq!(
            applied.collect::<Vec<_>>(),
            [(2, vec![7]), (3, vec![]), (4, vec![9])]
        );
    }

    #[test]
    fn an_empty_batch_and_one_at_a_follower_have_no_effect() {
        let (mut leader, mut follower) = leader_and_follower();
        assert!(leader.propose_batch(Vec::new()).is_empty());
        assert!(follower.propose_batch(vec![vec![7]]).is_empty());
    }
}
