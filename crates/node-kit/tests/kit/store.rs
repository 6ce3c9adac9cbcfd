//! A store keeps every successful commit, however the disk fails.

use std::assert_matches;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use node_kit::real::FileStore;
use node_kit::{MemoryDisk, MemoryStore, Store, StoreError, Writes, bounds};

/// Commits up to 20 consecutive numbers one by one, and returns the first that was not committed.
fn count(store: &dyn Store, from: u64) -> u64 {
    let mut next = from;
    loop {
        let mut writes = Writes::new();
        writes.put("numbers", next.to_be_bytes(), format!("number {next}"));
        writes.put("state", "last", next.to_be_bytes());
        if next == from + 20 || store.commit(writes).is_err() {
            return next;
        }
        next += 1;
    }
}

fn open(disk: &MemoryDisk) -> FileStore {
    FileStore::on(Arc::new(disk.clone())).expect("the disk works")
}

/// Counts the stored numbers, and checks that both tables agree and that there is no gap.
fn counted(store: &dyn Store) -> u64 {
    let numbers = store
        .range("numbers", bounds::<&[u8]>(..))
        .expect("the disk works");
    for (at, (key, value)) in (0u64..).zip(&numbers) {
        assert_eq!(key, &at.to_be_bytes(), "a number is missing");
        assert_eq!(value, format!("number {at}").as_bytes());
    }
    let last = store.get("state", b"last").expect("the disk works");
    let last = last.map(|last| u64::from_be_bytes(last.try_into().expect("eight bytes")));
    assert_eq!(last, (numbers.len() as u64).checked_sub(1), "half a commit");
    numbers.len() as u64
}

#[test]
fn what_was_committed_survives_a_crash_at_every_operation() {
    for operation in (1..150).step_by(7) {
        let disk = MemoryDisk::new();
        let store = open(&disk);
        disk.fail_at(operation);
        let committed = count(&store, 0);
        let mut after = disk.crash(operation);
        // The second crash hits a store that was repaired.
        for round in 0..2 {
            let store = open(&after);
            let found = counted(&store);
            let all = committed..=committed + 1;
            assert!(
                all.contains(&found),
                "operation {operation}, round {round}: {found} of {committed}"
            );
            drop(store);
            after = after.crash(operation + 1_000);
        }
    }
}

/// Raft acknowledges the entries that it reads after a failed commit, without writing them again.
#[test]
fn what_is_read_after_a_failed_commit_survives_a_crash() {
    let mut took_effect = false;
    for operation in 1.. {
        let disk = MemoryDisk::new();
        let store = open(&disk);
        disk.fail_at(operation);
        if count(&store, 0) > 0 {
            // Every operation of the first commit has had its turn to fail.
            break;
        }
        let early = store.get("state", b"last");
        assert!(!matches!(early, Ok(Some(_))), "read before any sync");

        disk.mend();
        let shown = counted(&store);
        took_effect |= shown == 1;
        let found = counted(&open(&disk.crash(operation)));
        assert_eq!(found, shown, "operation {operation}");
    }
    assert!(took_effect, "no failed commit was visible");
}

#[test]
fn a_failed_commit_does_not_reappear_after_a_successful_one() {
    let store = MemoryStore::new();
    store.fail_at(1);
    count(&store, 0);
    store.mend();
    let mut writes = Writes::new();
    writes.put("other", "key", "value");
    store.commit(writes).expect("the disk works");
    assert_eq!(counted(&store.crash(1)), 0);
}

#[test]
fn the_double_keeps_the_same_promise() {
    for commit in 1..=20 {
        for seed in 0..2 {
            let store = MemoryStore::new();
            store.fail_at(commit);
            let committed = count(&store, 0);
            assert_eq!(committed, commit - 1);
            assert!(store.has_failed());
            assert_eq!(counted(&store.crash(seed)), committed + seed);
        }
    }
}

#[test]
fn a_full_disk_refuses_and_then_goes_on() {
    let disk = MemoryDisk::new();
    let store = open(&disk);
    let before = count(&store, 0);
    disk.capacity(Some(0));
    let mut writes = Writes::new();
    writes.put("numbers", before.to_be_bytes(), vec![7; 1 << 20]);
    let refused = store.commit(writes);
    assert_matches!(refused, Err(StoreError::Disk(_)), "{refused:?}");
    disk.capacity(None);
    assert_eq!(counted(&store), before);
    assert_eq!(count(&store, before), before + 20);
    assert_eq!(counted(&store), before + 20);
}

#[test]
fn ranges_are_removed_and_the_rest_stays() {
    let store = open(&MemoryDisk::new());
    count(&store, 0);
    let mut writes = Writes::new();
    writes.remove_range("numbers", 5u64.to_be_bytes()..);
    writes.remove("numbers", 0u64.to_be_bytes());
    writes.put("numbers", 9u64.to_be_bytes(), "later than the removal");
    store.commit(writes).expect("the disk works");
    let left = store
        .range("numbers", bounds::<&[u8]>(..))
        .expect("the disk works");
    let left: Vec<u64> = left
        .into_iter()
        .map(|(key, _)| u64::from_be_bytes(key.try_into().expect("eight bytes")))
        .collect();
    assert_eq!(left, [1, 2, 3, 4, 9]);
    assert_eq!(
        store.get("no such table", b"key").expect("the disk works"),
        None
    );
}

#[test]
#[ignore = "needs most of a minute to damage every page in turn"]
fn damage_is_an_error_and_never_a_shorter_store() {
    let disk = MemoryDisk::new();
    let store = open(&disk);
    count(&store, 0);
    drop(store);
    let whole = disk.bytes();
    let mut found = 0;
    for page in (0..whole.len()).step_by(4096) {
        let mut damaged = whole.clone();
        for byte in &mut damaged[page + 40..page + 60] {
            *byte ^= 0x55;
        }
        match FileStore::on(Arc::new(MemoryDisk::with(damaged))) {
            Ok(store) => assert_eq!(counted(&store), 20, "page at {page}"),
            Err(StoreError::Damaged(_)) => found += 1,
            Err(error) => panic!("page at {page}: {error}"),
        }
    }
    assert!(found > 0, "some page must matter");
}

#[test]
fn what_is_no_store_is_refused() {
    let disk = MemoryDisk::with(b"{\"orders\": []}".repeat(1_000));
    let opened = FileStore::on(Arc::new(disk));
    assert_matches!(opened, Err(StoreError::Damaged(_)), "{opened:?}");
}

#[test]
fn a_removal_takes_its_range_and_nothing_else_however_large_it_is() {
    // The ranges leave many keys, few or none on either side.
    for (from, to) in [
        (0, 990),
        (10, 1_000),
        (5, 995),
        (0, 1_000),
        (300, 450),
        (7, 9),
    ] {
        let (file, double) = (open(&MemoryDisk::new()), MemoryStore::new());
        let stores: [&dyn Store; 2] = [&file, &double];
        let found = stores.map(|store| {
            let mut writes = Writes::new();
            for number in 0..1_000_u64 {
                writes.put("log", number.to_be_bytes(), number.to_string());
            }
            store.commit(writes).expect("the disk works");
            let mut writes = Writes::new();
            writes.remove_range(
                "log",
                (from as u64).to_be_bytes()..(to as u64).to_be_bytes(),
            );
            writes.put("log", 2_000_u64.to_be_bytes(), "later");
            store.commit(writes).expect("the disk works");
            store
                .range("log", bounds::<&[u8]>(..))
                .expect("the disk works")
        });
        assert_eq!(found[0].len(), 1_001 - (to - from), "without {from}..{to}");
        assert_eq!(found[0], found[1], "without {from}..{to}");
    }
}

/// A process can be killed at any moment, so the file must be valid whenever it has its final name.
#[test]
fn a_new_store_has_its_name_once_it_is_whole() {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("new-store.redb");
    for _ in 0..10 {
        let _ = std::fs::remove_file(&path);
        // An earlier start ran out of space, and left this file behind.
        std::fs::write(path.with_extension("redb.new"), "half a store").expect("there is room");
        let is_open = AtomicBool::new(false);
        let found = std::thread::scope(|scope| {
            let reader = scope.spawn(|| {
                let mut found = Vec::new();
                while !is_open.load(Ordering::Relaxed) {
                    found.extend(std::fs::read(&path).ok());
                    found.dedup();
                }
                found
            });
            let store = FileStore::open(&path);
            is_open.store(true, Ordering::Relaxed);
            let found = reader.join().expect("to read does not panic");
            // Closing the store writes to its file, so the reader has to finish first.
            drop(store.expect("the disk works"));
            found
        });
        for bytes in found {
            let length = bytes.len();
            let opened = FileStore::on(Arc::new(MemoryDisk::with(bytes)));
            assert!(
                opened.is_ok(),
                "a process that is killed leaves {length} bytes: {opened:?}"
            );
        }
    }
}
