// Makes the calls of `fingers.rs` on one implementation, `api`.

use testbed::{Side, View};

use super::super::{NOTATION, bits, bytes, id_text};
use super::NextHop;
use api::{FingerTable, NodeId};

pub struct Ring;

impl Side<NextHop> for Ring {
    fn apply(&mut self, call: &NextHop, view: &mut View) {
        let mut ring: Vec<NodeId> = call.ring.iter().map(|bits| NodeId(bytes(bits))).collect();
        let local = ring[0];
        // The local node may be anywhere in the list.
        ring.rotate_right(call.ring.len() / 3);
        let table = FingerTable::new(local, &ring);

        let next = table.next_hop(&NodeId(bytes(&call.key)));
        let rule = "`next_hop` must return the farthest finger that is not past the key, or the \
            nearest finger if all are past the key. A node returns its own id only if that id is \
            the key or the node is alone. (1.10)";
        view.text(
            format!("next_hop() ({NOTATION})"),
            id_text(&bits(&next.0)),
            rule,
        );
    }
}
