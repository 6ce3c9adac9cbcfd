// Included once for each side of the comparison, which is `api` there.

use testbed::{Side, View};

use super::Call;
use api::TraceState;

#[derive(Default)]
pub struct State(TraceState);

impl Side<Call> for State {
    fn apply(&mut self, call: &Call, view: &mut View) {
        let changed = match call {
            Call::Read(header) => {
                let read = TraceState::from_header(header);
                let rule = "`from_header` must return `None` if any member is malformed, and the list otherwise. \
                            A member is malformed if it has no `=`, or if its key or value is empty. It is also \
                            malformed if it has a character that is not printable ASCII. (1.5)";
                view.equal("whether from_header() returns a list", read.is_some(), rule);
                self.0 = read.unwrap_or_default();
                ""
            }
            Call::Insert(key, value) => {
                let rule = "`insert` must return `true` for a valid key and value, even if the list is full. It \
                            must return `false` otherwise. A valid key or value is not empty, is all printable \
                            ASCII, and contains neither a comma nor `=`. (1.5)";
                view.equal("insert()", self.0.insert(key, value), rule);
                key
            }
            Call::Remove(key) => {
                let rule =
                    "`remove` must return whether the list had a member with that key. (1.5)";
                view.equal("remove()", self.0.remove(key), rule);
                key
            }
        };
        let rule = "`insert` puts a member at the front of the list, and the others keep their order. If there \
                    are then more than 32 members, the last is dropped. (1.5)";
        view.equal("to_header()", self.0.to_header(), rule);
        for key in [changed, "m", "m1"] {
            let rule = "`get` must return the value of the member with exactly this key, if there is one. (1.5)";
            view.equal(format!("get({key:?})"), self.0.get(key), rule);
        }
    }
}
