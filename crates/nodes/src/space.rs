//! Tells the operator when a server's disk is full, and when it has room again.
//!
//! A successful write does not show that there is room, because a full disk still accepts writes
//! into space that a file already owns. So the server probes the disk with a temporary file.

use std::fmt::Display;
use std::io::{self, ErrorKind, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use node_kit::Disk;

const PROBE_INTERVAL: Duration = Duration::from_millis(500);
/// The disk counts as full until it has room for this many bytes.
const PROBE_LEN: usize = 256 << 10;

/// A file that reports when its disk fills up or recovers.
#[derive(Debug)]
pub(crate) struct WatchedDisk {
    disk: Arc<dyn Disk>,
    folder: PathBuf,
    is_full: Arc<AtomicBool>,
}

impl WatchedDisk {
    /// Watches `disk`, which is the file at `path`.
    pub(crate) fn new(disk: Arc<dyn Disk>, path: &Path) -> Self {
        Self {
            disk,
            folder: path.with_file_name("."),
            is_full: Arc::default(),
        }
    }

    /// Inspects the result of an operation that needs the file to be `len` bytes long.
    fn watch(&self, result: io::Result<()>, len: u64) -> io::Result<()> {
        if let Err(error) = &result
            && let ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge =
                error.kind()
            && !self.is_full.swap(true, Ordering::SeqCst)
        {
            let folder = self.folder.clone();
            let is_full = self.is_full.clone();
            report(&format!(
                "warning: the disk is full, so this node cannot store writes in {}: {error}; \
                 free some space there, and keep the node's data",
                folder.components().as_path().display()
            ));
            thread::spawn(move || {
                thread::sleep(PROBE_INTERVAL);
                while probe(&folder, len).is_err() {
                    thread::sleep(PROBE_INTERVAL);
                }
                report("note: the disk has room again");
                is_full.store(false, Ordering::SeqCst);
            });
        }
        result
    }
}

/// Repeats a write that the node cannot go on without, and warns if the first attempt fails.
pub(crate) async fn retry<E: Display>(write: impl Fn() -> Result<(), E>) {
    match write() {
        Ok(()) => return,
        Err(error) => report(&format!("warning: {error}; this node will try again")),
    }
    while write().is_err() {
        tokio::time::sleep(PROBE_INTERVAL).await;
    }
}

/// Writes at `offset` of a sparse file, so that a limit on the size of files is noticed too.
fn probe(folder: &Path, offset: u64) -> io::Result<()> {
    let mut file = tempfile::tempfile_in(folder)?;
    file.seek(SeekFrom::Start(offset))?;
    file.write_all(&vec![1; PROBE_LEN])?;
    file.sync_data()
}

/// Unlike `eprintln!`, this does not panic if the server's output goes to the full disk.
fn report(line: &str) {
    let _ = writeln!(io::stderr(), "{line}");
}

impl Disk for WatchedDisk {
    fn len(&self) -> io::Result<u64> {
        self.disk.len()
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        self.disk.read(offset, out)
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.watch(self.disk.write(offset, bytes), offset + bytes.len() as u64)
    }

    fn set_len(&self, len: u64) -> io::Result<()> {
        self.watch(self.disk.set_len(len), len)
    }

    fn sync(&self) -> io::Result<()> {
        self.watch(self.disk.sync(), 0)
    }
}
