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

        for key in KEYS {
            let rule = "`get` must return a key's first text value. `insert` replaces the key's \
                values, `append` adds a value at the end, and keys are case-insensitive. (1.5)";
            view.equal(format!("`get({key:?})`"), self.0.get(key), rule);

            let rule = "`get_all` must return a key's text values in order. `insert` replaces the \
                key's values, `append` adds a value at the end, and keys are \
                case-insensitive. (1.5)";
            view.equal(format!("`get_all({key:?})`"), self.0.get_all(key), rule);

            let key = format!("{key}-BIN");
            let rule = "`get_bin` must return the bytes of the last `insert_bin` for the key. Keys \
                are case-insensitive. (1.5)";
            view.equal(format!("`get_bin({key:?})`"), self.0.get_bin(&key), rule);
        }
    }
}
