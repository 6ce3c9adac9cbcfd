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
                let rule = "`from_header` must return a list if all members are valid, and `None` if any member \
                            is not. A valid member is `key=value` in printable ASCII, with neither part empty. \
                            (1.5)";
                view.equal("whether from_header() returns a list", read.is_some(), rule);
                self.0 = read.unwrap_or_default();
                ""
            }
            Call::Insert(key, value) => {
                let rule = "`insert` returns whether the key and the value are both valid, even if the list is \
                            full. Valid text is non-empty printable ASCII without a comma or `=`. (1.5)";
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
        let rule = "`to_header` lists the members with the most recently inserted first, and the others in their \
                    previous order. If `insert` adds a 33rd member, the last member is dropped. (1.5)";
        view.equal("to_header()", self.0.to_header(), rule);
        for key in [changed, "m", "m1"] {
            let rule = "`get` must return the value of the member with exactly this key, if there is one. (1.5)";
            view.equal(format!("get({key:?})"), self.0.get(key), rule);
        }
    }
}
