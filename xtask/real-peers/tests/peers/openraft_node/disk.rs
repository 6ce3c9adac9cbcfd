//! A node's disk, backed by a real file.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use openraft_node::Disk;

/// An append-only file of changes. Each is synced before `write` returns.
pub struct FileDisk {
    file: Mutex<File>,
    records: BTreeMap<String, Vec<u8>>,
}

type Changes = Vec<(String, Option<Vec<u8>>)>;

impl FileDisk {
    pub fn open(path: &Path) -> io::Result<Self> {
        let mut file = File::options()
            .create(true)
            .read(true)
            .append(true)
            .open(path)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;

        let mut records = BTreeMap::new();
        let mut rest = &bytes[..];
        // The last change may be incomplete if the process was killed while writing it.
        while let Some((length, after)) = rest.split_first_chunk() {
            let length = u32::from_be_bytes(*length) as usize;
            let Some((changes, after)) = after.split_at_checked(length) else {
                break;
            };
            let changes: Changes = postcard::from_bytes(changes).map_err(io::Error::other)?;
            for (key, value) in changes {
                match value {
                    Some(value) => records.insert(key, value),
                    None => records.remove(&key),
                };
            }
            rest = after;
        }

        file.set_len((bytes.len() - rest.len()) as u64)?;
        let file = Mutex::new(file);
        Ok(Self { file, records })
    }
}

impl Disk for FileDisk {
    fn read(&self) -> io::Result<BTreeMap<String, Vec<u8>>> {
        Ok(self.records.clone())
    }

    fn write(&self, changes: Changes) -> io::Result<()> {
        let changes = postcard::to_vec(&changes).map_err(io::Error::other)?;
        let length = u32::try_from(changes.len()).map_err(io::Error::other)?;
        let mut file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        file.write_all(&[&length.to_be_bytes()[..], &changes].concat())?;
        file.sync_data()
    }
}
