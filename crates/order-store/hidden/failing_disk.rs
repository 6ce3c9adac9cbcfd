//! A disk on which a single operation fails, which may be a read. A `MemoryDisk` goes on failing.

use std::io;
use std::sync::{Arc, Mutex};

use node_kit::{Disk, MemoryDisk};
use testbed::FailingStep;

#[derive(Debug)]
pub(crate) struct FailsOnce {
    disk: MemoryDisk,
    step: Option<FailingStep>,
    /// The content at the last sync, if it is tracked. A failed sync then reverts to it, as on
    /// Linux, so that the next sync succeeds without the data.
    synced: Mutex<Option<Vec<u8>>>,
}

impl FailsOnce {
    /// Wraps `disk` so that `step` fails. With `loses_unsynced`, a failed sync drops the unsynced
    /// data.
    pub(crate) fn new(disk: &MemoryDisk, step: &FailingStep, loses_unsynced: bool) -> Arc<Self> {
        Arc::new(Self {
            disk: disk.clone(),
            step: Some(step.clone()),
            synced: Mutex::new(loses_unsynced.then(|| disk.bytes())),
        })
    }

    /// Adds no failure, and only keeps track of what is synced.
    pub(crate) fn watch(disk: &MemoryDisk) -> Arc<Self> {
        Arc::new(Self {
            disk: disk.clone(),
            step: None,
            synced: Mutex::new(Some(disk.bytes())),
        })
    }

    /// What a crash leaves if a shorter length has reached the disk, and no write since the last
    /// sync.
    pub(crate) fn crash_after_truncation(&self) -> MemoryDisk {
        let mut left = self
            .synced
            .lock()
            .expect("no disk panics")
            .clone()
            .unwrap_or_default();
        left.truncate(self.disk.bytes().len());
        MemoryDisk::with(left)
    }

    fn take_step(&self) -> io::Result<&MemoryDisk> {
        if self.step.as_ref().is_some_and(FailingStep::fails) {
            return Err(io::Error::other("the disk fails once"));
        }
        Ok(&self.disk)
    }
}

impl Disk for FailsOnce {
    fn len(&self) -> io::Result<u64> {
        self.take_step()?.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.take_step()?.read(offset, out)
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if let Err(error) = self.take_step() {
            // A failed write is torn.
            let _ = self.disk.write(offset, &bytes[..bytes.len() / 2]);
            return Err(error);
        }
        self.disk.write(offset, bytes)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.take_step()?.set_len(len)
    }

    fn sync(&self) -> io::Result<()> {
        let result = self.take_step().and_then(Disk::sync);
        match &mut *self.synced.lock().expect("no disk panics") {
            Some(synced) if result.is_ok() => *synced = self.disk.bytes(),
            Some(synced) => {
                self.disk.write(0, synced)?;
                self.disk.set_len(synced.len() as u64)?;
            }
            None => {}
        }
        result
    }
}
