//! A disk in memory that fails as disks do.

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
    /// What the node reads.
    now: Vec<u8>,
    /// What a crash cannot take away.
    synced: Vec<u8>,
    /// What was changed since the last sync.
    unsynced: Vec<Change>,
    /// How many changes and syncs there were.
    operations: u64,
    syncs: u64,
    /// The operation that fails, and all after it.
    fails_at: Option<u64>,
    capacity: Option<u64>,
    is_off: bool,
}

#[derive(Debug, Clone)]
enum Change {
    Write { offset: u64, bytes: Vec<u8> },
    SetLen(u64),
}

/// Like `Vec::resize`, which writes the zeros one by one in an unoptimised build.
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

    /// The first half of it, as a power cut leaves it.
    fn torn(&self, dice: &mut SmallRng) -> Option<Self> {
        let Self::Write { offset, bytes } = self else {
            return None;
        };
        let kept = dice.random_range(0..=bytes.len());
        Some(Self::Write {
            offset: *offset,
            bytes: bytes[..kept].to_vec(),
        })
    }
}

impl MemoryDisk {
    /// An empty disk.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// A disk that holds `bytes`, safely.
    #[must_use]
    pub fn with(bytes: Vec<u8>) -> Self {
        let disk = Self::new();
        disk.platter().now.clone_from(&bytes);
        disk.platter().synced = bytes;
        disk
    }

    /// Cuts the power, and returns the disk as it is found afterwards: with everything synced, and any
    /// part of the rest, drawn from `seed`, the last piece torn. The old disk answers with errors.
    #[must_use]
    pub fn crash(&self, seed: u64) -> Self {
        let mut dice = SmallRng::seed_from_u64(seed);
        let mut platter = self.platter();
        platter.is_off = true;
        let mut found = std::mem::take(&mut platter.synced);
        let unsynced = std::mem::take(&mut platter.unsynced);
        // A disk may keep a later write and lose an earlier one.
        let mut kept: Vec<&Change> = unsynced.iter().filter(|_| dice.random()).collect();
        let torn = kept.pop().and_then(|last| last.torn(&mut dice));
        for change in kept.into_iter().chain(torn.as_ref()) {
            change.apply(&mut found);
        }
        let after = Self::with(found);
        after.platter().capacity = platter.capacity;
        after
    }

    /// Lets the `n`th write, change of length or sync from now fail, and all after it, until
    /// [`mend`](Self::mend). The first is 1.
    pub fn fail_at(&self, n: u64) {
        let mut platter = self.platter();
        platter.fails_at = Some(platter.operations + n);
    }

    /// Ends what [`fail_at`](Self::fail_at) began.
    pub fn mend(&self) {
        self.platter().fails_at = None;
    }

    /// Whether an operation has failed because of [`fail_at`](Self::fail_at).
    #[must_use]
    pub fn has_failed(&self) -> bool {
        let platter = self.platter();
        platter.fails_at.is_some_and(|at| platter.operations >= at)
    }

    /// Lets the disk hold `bytes` at the most; `None` lifts the bound.
    pub fn capacity(&self, bytes: Option<u64>) {
        self.platter().capacity = bytes;
    }

    /// How many writes, changes of length and syncs there were.
    #[must_use]
    pub fn operations(&self) -> u64 {
        self.platter().operations
    }

    /// How many syncs there were.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.platter().syncs
    }

    /// What the disk holds now.
    #[must_use]
    pub fn bytes(&self) -> Vec<u8> {
        self.platter().now.clone()
    }

    fn platter(&self) -> MutexGuard<'_, Platter> {
        // A test that failed while it held the lock has said so already.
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
