//! An in-memory file with fault injection.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use crate::Disk;

/// A [`Disk`] in memory. Clones are the same disk.
#[derive(Debug, Clone, Default)]
pub struct MemoryDisk {
    platter: Arc<Mutex<Platter>>,
}

#[derive(Debug, Default)]
struct Platter {
    /// The contents that reads return.
    now: Vec<u8>,
    /// The contents at the last sync, which survive a crash.
    synced: Vec<u8>,
    /// The changes since the last sync, oldest first.
    unsynced: Vec<Change>,
    /// The number of changes and syncs so far.
    operations: u64,
    syncs: u64,
    /// All operations from this number on fail.
    fails_at: Option<u64>,
    capacity: Option<u64>,
    is_off: bool,
}

#[derive(Debug, Clone)]
enum Change {
    Write { offset: u64, bytes: Vec<u8> },
    SetLen(u64),
}

/// Replaces `Vec::resize`, which is slow in debug builds because it writes the zeros one by one.
fn set_len(file: &mut Vec<u8>, len: usize) {
    file.truncate(len);
    file.append(&mut vec![0; len - file.len()]);
}

impl Change {
    fn apply(&self, file: &mut Vec<u8>) {
        match self {
            Self::Write { offset, bytes } => {
                let start = usize::try_from(*offset).expect("a file in memory");
                let end = start + bytes.len();
                if file.len() < end {
                    set_len(file, end);
                }
                file[start..end].copy_from_slice(bytes);
            }
            Self::SetLen(len) => set_len(file, usize::try_from(*len).expect("a file in memory")),
        }
    }

    /// Returns a random prefix of a write, as a power cut may leave it. A change of length is lost.
    fn torn(&self, rng: &mut SmallRng) -> Option<Self> {
        let Self::Write { offset, bytes } = self else {
            return None;
        };
        let kept = rng.random_range(0..=bytes.len());
        Some(Self::Write {
            offset: *offset,
            bytes: bytes[..kept].to_vec(),
        })
    }
}

impl MemoryDisk {
    /// Creates an empty disk.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a disk on which `bytes` are already durable.
    #[must_use]
    pub fn with(bytes: Vec<u8>) -> Self {
        let disk = Self::new();
        disk.platter().now.clone_from(&bytes);
        disk.platter().synced = bytes;
        disk
    }

    /// Simulates a power cut, and returns the disk that a restart finds. It has all synced data and
    /// a subset of the later changes, chosen by `seed`, of which the last is torn. All further
    /// calls to the old disk fail.
    #[must_use]
    pub fn crash(&self, seed: u64) -> Self {
        let mut rng = SmallRng::seed_from_u64(seed);
        let mut platter = self.platter();
        platter.is_off = true;
        let mut found = std::mem::take(&mut platter.synced);
        let unsynced = std::mem::take(&mut platter.unsynced);
        // A disk may keep a later write and lose an earlier one.
        let mut kept: Vec<&Change> = unsynced.iter().filter(|_| rng.random()).collect();
        let torn = kept.pop().and_then(|last| last.torn(&mut rng));
        for change in kept.into_iter().chain(torn.as_ref()) {
            change.apply(&mut found);
        }
        let after = Self::with(found);
        after.platter().capacity = platter.capacity;
        after
    }

    /// Makes the `n`th write, change of length or sync from now fail, counting from 1. All later
    /// ones fail too, until [`mend`](Self::mend) is called.
    pub fn fail_at(&self, n: u64) {
        let mut platter = self.platter();
        platter.fails_at = Some(platter.operations + n);
    }

    /// Stops the failures that [`fail_at`](Self::fail_at) has scheduled.
    pub fn mend(&self) {
        self.platter().fails_at = None;
    }

    /// Whether an operation has failed because of [`fail_at`](Self::fail_at).
    #[must_use]
    pub fn has_failed(&self) -> bool {
        let platter = self.platter();
        platter.fails_at.is_some_and(|at| platter.operations >= at)
    }

    /// Limits the size of the file. `None` removes the limit.
    pub fn capacity(&self, bytes: Option<u64>) {
        self.platter().capacity = bytes;
    }

    /// The number of writes, changes of length and syncs so far, including those that failed.
    #[must_use]
    pub fn operations(&self) -> u64 {
        self.platter().operations
    }

    /// The number of successful syncs so far.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.platter().syncs
    }

    /// The current contents, including writes that have not been synced.
    #[must_use]
    pub fn bytes(&self) -> Vec<u8> {
        self.platter().now.clone()
    }

    fn platter(&self) -> MutexGuard<'_, Platter> {
        // Poisoning means that a test has already panicked, and a second panic would not help.
        self.platter.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn change(&self, change: Change, end: u64) -> io::Result<()> {
        let mut platter = self.platter();
        platter.begin()?;
        if platter.capacity.is_some_and(|capacity| end > capacity) {
            return Err(io::Error::new(
                io::ErrorKind::StorageFull,
                "no space left on the disk",
            ));
        }
        change.apply(&mut platter.now);
        platter.unsynced.push(change);
        Ok(())
    }
}

impl Platter {
    fn is_on(&self) -> io::Result<()> {
        if self.is_off {
            return Err(io::Error::other("this disk's machine has crashed"));
        }
        Ok(())
    }

    fn begin(&mut self) -> io::Result<()> {
        self.is_on()?;
        self.operations += 1;
        if self.fails_at.is_some_and(|at| self.operations >= at) {
            return Err(io::Error::other("the disk does not answer"));
        }
        Ok(())
    }
}

impl Disk for MemoryDisk {
    fn len(&self) -> io::Result<u64> {
        let platter = self.platter();
        platter.is_on()?;
        Ok(platter.now.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let platter = self.platter();
        platter.is_on()?;
        let found = usize::try_from(offset)
            .ok()
            .and_then(|start| platter.now.get(start..start.checked_add(out.len())?))
            .ok_or(io::ErrorKind::UnexpectedEof)?;
        out.copy_from_slice(found);
        Ok(())
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let end = offset + bytes.len() as u64;
        let bytes = bytes.to_vec();
        self.change(Change::Write { offset, bytes }, end)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.change(Change::SetLen(len), len)
    }

    fn sync(&self) -> io::Result<()> {
        let mut platter = self.platter();
        platter.begin()?;
        platter.syncs += 1;
        let unsynced = std::mem::take(&mut platter.unsynced);
        for change in &unsynced {
            change.apply(&mut platter.synced);
        }
        Ok(())
    }
}
