// This file is compiled twice, with `api` as the reference and as the submission.

use testbed::{Side, View};

use super::Call;
use api::TraceState;

#[derive(Default)]
pub struct State(TraceState);

impl Side<Call> for State {
    fn apply(&mut self, call: &Call, view: &mut View) {
        match call {
            Call::Read(header) => self.read(header, view),
            Call::Insert(key, value) => self.insert(key, value, view),
            Call::Remove(key) => self.remove(key, view),
        }
    }
}

impl State {
    fn read(&mut self, header: &str, view: &mut View) {
        let parsed = TraceState::from_header(header);
        let rule = if parsed.is_some() {
            "`from_header` must accept a list whose members are all `key=value` in printable \
             ASCII. (1.5)"
        } else {
            "`from_header` must return `None` if any member lacks a `=`, has an empty key or \
             value, or contains anything but printable ASCII. (1.5)"
        };
        view.equal(
            "whether from_header() returns a list",
            parsed.is_some(),
            rule,
        );

        self.0 = parsed.unwrap_or_default();
        let rule = "`to_header` must list the members in the order in which they were read. (1.5)";
        self.observe_members("", rule, view);
    }

    fn insert(&mut self, key: &str, value: &str, view: &mut View) {
        let is_inserted = self.0.insert(key, value);
        let rule = if is_inserted {
            "`insert` must accept a valid key and value and return true, even if the list is \
             full. (1.5)"
        } else {
            "`insert` must return false if the key or the value is empty, or contains a comma, a \
             `=` or anything but printable ASCII. (1.5)"
        };
        view.equal("insert()", is_inserted, rule);

        let rule = "`insert` puts a valid member at the front, and the other members keep their \
            order. If the list then has 33 members, the last one is dropped. (1.5)";
        self.observe_members(key, rule, view);
    }

    fn remove(&mut self, key: &str, view: &mut View) {
        let rule = "`remove` must return whether the list had a member with that key. (1.5)";
        view.equal("remove()", self.0.remove(key), rule);

        let rule = "`remove` takes out only the member with that key, and the other members keep \
            their order. (1.5)";
        self.observe_members(key, rule, view);
    }

    /// Records the whole list, and looks up `key` and two keys that are prefixes of others.
    fn observe_members(&self, key: &str, rule: &'static str, view: &mut View) {
        view.equal("to_header()", self.0.to_header(), rule);
        for key in [key, "m", "m1"] {
            view.equal(
                format!("get({key:?})"),
                self.0.get(key),
                "`get` must return the value of the member with exactly this key, if there is \
                 one. (1.5)",
            );
        }
    }
}
