//! Tells a torn record at the end of a log from the loss of confirmed ones.
//!
//! The log alone cannot show the difference, and its format is up to the student. So after every
//! sync, a second file records the length and the checksum of the log: its *seal*. A crash can only
//! harm bytes that were not synced, so a log that no longer matches its seal is damaged.

use std::io::{self, ErrorKind};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use node_kit::Disk;

/// A seal is overwritten in place. It is far smaller than a sector, so a crash cannot tear it.
const SEAL_LEN: usize = 29;
/// The length of a seal whose second part, the number of syncs, has not been written yet.
const SHORT_SEAL_LEN: usize = 17;

#[derive(Debug, Clone, Copy)]
struct Seal {
    len: u64,
    /// The CRC-32 of the first `len` bytes. It starts from the node's id, so that another node's
    /// log does not match even with that node's seal.
    checksum: u32,
    /// The log was sealed as it was found, so it may have lost confirmed records before.
    is_unverified: bool,
    /// How often the log has been synced. Unlike its length, this never goes back.
    syncs: u64,
}

impl Seal {
    fn encode(self) -> Vec<u8> {
        let mut bytes = self.len.to_le_bytes().to_vec();
        bytes.extend(self.checksum.to_le_bytes());
        bytes.push(self.is_unverified.into());
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        bytes.extend(self.syncs.to_le_bytes());
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        bytes
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (len, rest) = bytes.split_first_chunk()?;
        let (checksum, rest) = rest.split_first_chunk()?;
        let syncs = bytes.get(SHORT_SEAL_LEN..)?.first_chunk();
        let seal = Self {
            len: u64::from_le_bytes(*len),
            checksum: u32::from_le_bytes(*checksum),
            is_unverified: *rest.first()? != 0,
            syncs: syncs.copied().map_or(0, u64::from_le_bytes),
        };
        let is_whole = [SHORT_SEAL_LEN, SEAL_LEN].contains(&bytes.len());
        (is_whole && seal.encode().starts_with(bytes)).then_some(seal)
    }

    fn read(disk: &dyn Disk) -> io::Result<Option<Self>> {
        let mut bytes = vec![0; disk.len()?.min(SEAL_LEN as u64) as usize];
        disk.read(0, &mut bytes)?;
        Ok(Self::decode(&bytes))
    }
}

/// A log file that keeps its seal up to date.
#[derive(Debug)]
pub(super) struct SealedDisk<D> {
    log: D,
    seal_file: D,
    node: u32,
    /// The number of syncs in the stored seal.
    syncs: Arc<AtomicU64>,
    /// Always covers at least as much as the stored seal, even after a failed write.
    seal: Mutex<Seal>,
}

impl<D: Disk> SealedDisk<D> {
    /// Checks a log against its seal, without writing anything. Damage is an error of the kind
    /// `InvalidData`. If the seal is missing and not required, the log is taken as it is.
    pub(super) fn open(
        log: D,
        seal_file: D,
        node: u32,
        requires_seal: bool,
        syncs: Arc<AtomicU64>,
    ) -> io::Result<Self> {
        let damaged = |why: &str| {
            io::Error::new(ErrorKind::InvalidData, format!("the log is damaged: {why}"))
        };
        // A killed process may have left a newer state in the page cache than on the disk.
        log.sync()?;
        seal_file.sync()?;

        let len = log.len()?;
        let seal = match Seal::read(&seal_file)? {
            Some(seal) if len < seal.len => {
                let why = format!("it has only {len} of its {} confirmed bytes", seal.len);
                return Err(damaged(&why));
            }
            Some(seal) if checksum(&log, node, 0, seal.len)? != seal.checksum => {
                return Err(damaged(
                    "its records are not those that this node confirmed",
                ));
            }
            Some(seal) => seal,
            None if requires_seal => return Err(damaged("orders.seal is missing or invalid")),
            None => Seal {
                len,
                checksum: checksum(&log, node, 0, len)?,
                is_unverified: true,
                syncs: 0,
            },
        };
        syncs.store(seal.syncs, Ordering::SeqCst);
        Ok(Self {
            log,
            seal_file,
            node,
            syncs,
            seal: Mutex::new(seal),
        })
    }

    /// Whether the log may have lost confirmed records. Ask before the node opens it.
    pub(super) fn is_unverified(&self) -> bool {
        self.seal().is_unverified
    }

    /// Seals the log once the node has opened it.
    pub(super) fn finish_opening(&self) -> io::Result<()> {
        self.seal().is_unverified = false;
        self.sync()
    }

    fn seal(&self) -> MutexGuard<'_, Seal> {
        self.seal.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn store(&self, seal: Seal) -> io::Result<()> {
        self.seal_file.write(0, &seal.encode())?;
        self.seal_file.sync()
    }

    /// Shortens the seal before the log changes at `offset`, or a crash would look like damage.
    fn unseal_from(&self, offset: u64, seal: &mut Seal) -> io::Result<()> {
        if offset < seal.len {
            let checksum = checksum(&self.log, self.node, 0, offset)?;
            let shorter = Seal {
                len: offset,
                checksum,
                ..*seal
            };
            self.store(shorter)?;
            *seal = shorter;
        }
        Ok(())
    }
}

impl<D: Disk> Disk for SealedDisk<D> {
    fn len(&self) -> io::Result<u64> {
        self.log.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.log.read(offset, out)
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let mut seal = self.seal();
        self.unseal_from(offset, &mut seal)?;
        self.log.write(offset, bytes)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        let mut seal = self.seal();
        self.unseal_from(len, &mut seal)?;
        self.log.set_len(len)
    }

    fn sync(&self) -> io::Result<()> {
        let seal = &mut *self.seal();
        self.log.sync()?;
        let len = self.log.len()?;
        seal.checksum = checksum(&self.log, seal.checksum, seal.len, len)?;
        seal.len = len;
        seal.syncs += 1;
        self.store(*seal)?;
        self.syncs.store(seal.syncs, Ordering::SeqCst);
        Ok(())
    }
}

/// Continues the CRC-32 `initial` over the bytes of `log` from `start` to `end`.
fn checksum(log: &dyn Disk, initial: u32, start: u64, end: u64) -> io::Result<u32> {
    let len = end.checked_sub(start);
    let len = len.ok_or_else(|| io::Error::other("another program has truncated the log"))?;
    let mut bytes = vec![0; usize::try_from(len).map_err(io::Error::other)?];
    log.read(start, &mut bytes)?;
    let mut hasher = crc32fast::Hasher::new_with_initial(initial);
    hasher.update(&bytes);
    Ok(hasher.finalize())
}

#[cfg(test)]
mod tests {
    use node_kit::MemoryDisk;

    use super::*;

    const NODE: u32 = 1;

    /// Opens a log that has no seal yet.
    fn unsealed(log: &[u8]) -> SealedDisk<MemoryDisk> {
        let log = MemoryDisk::with(log.to_vec());
        SealedDisk::open(log, MemoryDisk::new(), NODE, false, Arc::default()).unwrap()
    }

    fn reopen(log: &[u8], seal: &[u8], node: u32) -> io::Result<SealedDisk<MemoryDisk>> {
        let [log, seal] = [log, seal].map(|bytes| MemoryDisk::with(bytes.to_vec()));
        SealedDisk::open(log, seal, node, true, Arc::default())
    }

    #[test]
    fn every_truncation_and_changed_byte_is_damage_and_so_is_another_nodes_log() {
        let disk = unsealed(b"first");
        disk.write(5, b"second").unwrap();
        disk.sync().unwrap();
        let files = [disk.log.bytes(), disk.seal_file.bytes()];
        let error =
            |[log, seal]: &[Vec<u8>; 2], node| reopen(log, seal, node).err().map(|it| it.kind());
        assert_eq!(error(&files, NODE), None);

        let damage = Some(ErrorKind::InvalidData);
        assert_eq!(error(&files, NODE + 1), damage);
        for file in 0..files.len() {
            for at in 0..files[file].len() {
                let mut damaged = files.clone();
                damaged[file][at] ^= 1;
                assert_eq!(error(&damaged, NODE), damage, "file {file} changed at {at}");
                damaged[file].truncate(at);
                let is_short_seal = (file, at) == (1, SHORT_SEAL_LEN);
                let expected = if is_short_seal { None } else { damage };
                assert_eq!(error(&damaged, NODE), expected, "file {file} cut at {at}");
            }
        }
    }

    fn append_and_compact(disk: &dyn Disk) -> io::Result<()> {
        disk.write(5, b"second")?;
        disk.sync()?;
        disk.write(0, b"both")?;
        disk.sync()?;
        disk.set_len(4)?;
        disk.sync()
    }

    #[test]
    fn a_crash_at_any_step_is_not_damage() {
        for seed in 0..8 {
            for file in 0..2 {
                for step in 1.. {
                    let disk = unsealed(b"first");
                    disk.finish_opening().unwrap();
                    [&disk.log, &disk.seal_file][file].fail_at(step);
                    let result = append_and_compact(&disk);

                    let log = disk.log.crash(seed).bytes();
                    let reopened = reopen(&log, &disk.seal_file.bytes(), NODE);
                    let is_intact = reopened.is_ok_and(|disk| !disk.is_unverified());
                    assert!(is_intact, "seed {seed}, step {step} of file {file}");
                    if result.is_ok() {
                        break;
                    }
                }
            }
        }
    }
}
