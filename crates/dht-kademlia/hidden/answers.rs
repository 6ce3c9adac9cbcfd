//! Criterion "answers": what a node replies to others.

use std::fmt;

use testbed::strategy::{BoxedStrategy, Just, Strategy, edge, prop_oneof, select, vec};

use self::reference_side::{answer_text, stray_answers};

/// Ids, by their first and last byte. No bucket gets more than k = 3 of them.
const IDS: [(u8, u8); 8] = [
    (0x80, 1),
    (0x80, 2),
    (0xC0, 1),
    (0x40, 1),
    (0x60, 1),
    (0x50, 1),
    (0x20, 1),
    // The node itself, which sends no message to itself.
    (0, 0),
];

/// A call of `handle_message`. Senders, targets and keys are indexes into [`IDS`].
#[derive(Clone)]
struct Call {
    from: usize,
    /// The sender's current address, if it has one.
    port: Option<u8>,
    message: Message,
}

#[derive(Debug, Clone, Copy)]
enum Message {
    Ping,
    FindNode {
        target: usize,
    },
    Store {
        key: usize,
        value: &'static [u8],
    },
    FindValue {
        key: usize,
    },
    /// An answer to a request that the node did not send, by its index in `stray_answers`.
    StrayAnswer(usize),
}

fn id_text(index: usize) -> String {
    let (first, last) = IDS[index];
    format!("{first:02x}…{last:02x}")
}

impl fmt::Debug for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = match self.message {
            Message::FindNode { target } => format!("FindNode of {}", id_text(target)),
            Message::Store { key, value } => format!("Store of {value:?} under {}", id_text(key)),
            Message::FindValue { key } => format!("FindValue of {}", id_text(key)),
            Message::Ping => "Ping".to_owned(),
            Message::StrayAnswer(index) => answer_text(stray_answers().get(index).cloned()),
        };
        write!(
            f,
            "{} at port {:?} sends {message}",
            id_text(self.from),
            self.port
        )
    }
}

testbed::sides!("answers_side.rs", with world);

fn calls() -> BoxedStrategy<Vec<Call>> {
    // Two ids are favoured, so that a `FindValue` often follows a `Store` of its key.
    let id = || prop_oneof![0..2_usize, 0..IDS.len()];
    let message = prop_oneof![
        2 => Just(Message::Ping),
        3 => id().prop_map(|target| Message::FindNode { target }),
        2 => (id(), select(edge::BYTES.to_vec()))
            .prop_map(|(key, value)| Message::Store { key, value }),
        3 => id().prop_map(|key| Message::FindValue { key }),
        1 => (0..stray_answers().len()).prop_map(Message::StrayAnswer),
    ];
    let sender = 0..IDS.len() - 1;
    let port = select(vec![Some(1), Some(2), None]);
    let call = (sender, port, message).prop_map(|(from, port, message)| Call {
        from,
        port,
        message,
    });
    vec(call, 1..20)
}

#[test]
fn answers_agree_with_the_reference() {
    testbed::compare_sides!("answers", 120, calls, Node::default());
}
