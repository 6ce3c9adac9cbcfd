// One side of the comparison of maps: `api` is the reference or the submission.

use testbed::{Side, View};

use super::{Change, KEYS};

pub(super) struct Map(pub(super) api::MetadataMap);

impl Side<Change> for Map {
    fn apply(&mut self, change: &Change, view: &mut View) {
        match *change {
            Change::Insert(key, text) => self.0.insert(key, text),
            Change::Append(key, text) => self.0.append(key, text),
            Change::InsertBin(key, byte) => self
                .0
                .insert_bin(&format!("{key}-bin"), &vec![byte; byte.into()]),
        }
        let rule = "`insert` and `insert_bin` replace all values of a key. `append` adds a text value after the \
                    key's existing values. `get` returns the key's first text value. Keys are case-insensitive. \
                    (1.5)";
        for key in KEYS {
            view.equal(format!("`get({key:?})`"), self.0.get(key), rule);
            view.equal(format!("`get_all({key:?})`"), self.0.get_all(key), rule);
            let key = format!("{key}-BIN");
            view.equal(format!("`get_bin({key:?})`"), self.0.get_bin(&key), rule);
        }
    }
}
