//! Criterion "log and vote": the storage and its disk hold what the library has stored.

use std::sync::Arc;
use std::sync::mpsc::Receiver;

use openraft::storage::{RaftLogStorage, RaftLogStorageExt};
use openraft::{EntryPayload, RaftLogReader, Vote};
use testbed::strategy::{BoxedStrategy, Just, Strategy, any, edge, prop_oneof, vec};
use testbed::{MANY, check, check_eq};

use super::calls::LogCall as Call;
use super::sides::submission_side::{TestDisk, is_purged, log_id, purge, store_snapshot};
use super::sides::{reference_side, submission_side};
use super::succeeds;
use crate::{Entry, LogId, MemStorage, TypeConfig};

const DURABLE_LOG: &str = "Everything that the storage reports as stored must be on its disk. A \
    crash at any moment must leave a log without a hole. (1.3)";

/// Purges that take the log to just below the indexes 100, 2^8 and 2^32. Keys that are sorted as
/// text or as little-endian bytes go wrong there, and so do indexes of 32 bits.
const FAR_PURGES: [u64; 3] = [96, 253, (1 << 32) - 3];

fn blank(index: u64) -> Entry<TypeConfig> {
    openraft::Entry {
        log_id: log_id(1, index),
        payload: EntryPayload::Blank,
    }
}

/// Returns the indexes of the entries after the purged ones, or none if reading them fails.
async fn indexes(storage: &mut MemStorage) -> Vec<u64> {
    let state = storage.get_log_state().await.expect("the disk works");
    let first = state.last_purged_log_id.map_or(0, |id| id.index + 1);
    let end = state.last_log_id.map_or(first, |id| id.index + 1);
    let entries = storage.try_get_log_entries(first..end).await;
    let entries = entries.unwrap_or_default();
    entries.iter().map(|entry| entry.log_id.index).collect()
}

fn calls() -> BoxedStrategy<Vec<Call>> {
    let append = (1..4_u64, any::<bool>(), any::<bool>()).prop_map(
        |(entries, in_next_term, with_callback)| Call::Append {
            entries,
            in_next_term,
            with_callback,
        },
    );
    let truncate = (1..4_u64, any::<bool>())
        .prop_map(|(last, by_old_name)| Call::Truncate { last, by_old_name });
    let vote = (0..2_u64, edge::number(1..4_u64, u64::MAX), any::<bool>()).prop_map(
        |(terms_later, node, is_committed)| Call::Vote {
            terms_later,
            node,
            is_committed,
        },
    );
    let call = prop_oneof![
        5 => append,
        2 => truncate,
        2 => edge::or(0..4_u64, FAR_PURGES.to_vec()).prop_map(Call::Purge),
        1 => Just(Call::Restart),
        3 => vote,
    ];
    vec(call, 1..15)
}

#[test]
fn the_storage_agrees_with_the_reference() {
    testbed::compare_sides!("the_storage", 75, calls, Log::default());
    testbed::paused_runtime!().block_on(an_unreadable_disk_is_an_error());
}

async fn an_unreadable_disk_is_an_error() {
    let opened = MemStorage::open(TestDisk::unreadable()).map(drop);
    check(
        opened.is_err(),
        "open of a disk that cannot be read",
        &opened,
        "`Err`. If the node treated an unreadable disk as an empty one, it could vote a second \
         time. (1.3)",
    );
}

#[test]
fn a_crash_takes_back_no_entry_and_no_vote() {
    testbed::compare_bounds!("a_crash", 75, calls, Log::checking_only_the_disk());
}

#[tokio::test]
async fn a_full_disk_stores_nothing_and_says_so() {
    changes_to_the_log_fail().await;
    saving_a_vote_fails().await;
    saving_the_commit_index_fails().await;
    purging_fails().await;
}

/// Returns a storage with the entries 0 to 2, of which only the first is committed.
async fn short_log() -> (Arc<TestDisk>, MemStorage) {
    let disk = Arc::<TestDisk>::default();
    let mut storage = disk.open_storage();
    let appended = storage.blocking_append((0..3).map(blank)).await;
    appended.expect("the disk works");
    let saved = storage.save_committed(Some(log_id(1, 0))).await;
    saved.expect("the disk works");
    (disk, storage)
}

/// An error stops a node, so each kind of call is tried on a new storage.
async fn short_log_on_full_disk() -> MemStorage {
    let (disk, storage) = short_log().await;
    disk.fill();
    storage
}

async fn committed_on_disk(disk: &TestDisk) -> Option<LogId> {
    let mut reopened = disk.after_crash().open_storage();
    reopened.read_committed().await.expect("the disk works")
}

async fn check_fails<E>(name: &str, call: impl Future<Output = Result<(), E>>) {
    let action = format!("whether {name} succeeds on a full disk");
    let rule = "A change that is not on the disk must not be reported as stored. (1.3)";
    check_eq(&action, succeeds(call).await, false, rule);
}

async fn changes_to_the_log_fail() {
    let mut storage = short_log_on_full_disk().await;
    check_fails("append", storage.blocking_append([blank(3)])).await;

    let mut storage = short_log_on_full_disk().await;
    check_fails("append_to_log", storage.append_to_log(vec![blank(3)])).await;

    let mut storage = short_log_on_full_disk().await;
    check_fails("truncate_after", storage.truncate_after(Some(log_id(1, 0)))).await;
}

async fn saving_a_vote_fails() {
    let mut storage = short_log_on_full_disk().await;
    let vote = Vote::new(3, 1);
    check_fails("save_vote", storage.save_vote(&vote)).await;
}

async fn saving_the_commit_index_fails() {
    let (disk, mut storage) = short_log().await;
    // Storing the commit index is optional (1.3).
    if committed_on_disk(&disk).await.is_none() {
        return;
    }

    disk.fill();
    check_fails("save_committed", storage.save_committed(Some(log_id(1, 1)))).await;
}

async fn purging_fails() {
    let (disk, mut storage) = short_log().await;
    store_snapshot(&storage, log_id(1, 0)).await;
    disk.fill();

    // The purge may already have been stored together with the snapshot.
    if !is_purged(&disk, log_id(1, 0)).await {
        check_fails("purge", storage.purge(log_id(1, 0))).await;
    }
}

#[tokio::test]
async fn a_reader_sees_what_is_appended_later() {
    a_reader_shares_the_log().await;
    a_clone_shares_the_commit_index().await;
}

async fn a_reader_shares_the_log() {
    let mut storage = MemStorage::new();
    let mut reader = storage.get_log_reader().await;
    let stored = storage.blocking_append((0..200).map(blank)).await;
    check(stored.is_ok(), "append", &stored, "`Ok`: the disk works");

    let read = reader.try_get_log_entries(0..200).await;
    let read = read.map_or(0, |entries| entries.len());
    let action = "the number of entries that a log reader finds, if it was created before 200 \
                  entries were appended";
    let rule = "200. A reader must see later appends, because the library reads in one task while \
                it appends in another. (1.3)";
    check(read == 200, action, &read, rule);
}

async fn a_clone_shares_the_commit_index() {
    let (disk, storage) = short_log().await;
    let on_disk = committed_on_disk(&disk).await;
    let reported = storage.clone().read_committed().await;
    let reported = reported.expect("the disk works");
    // Storing the commit index is optional (1.3), so the disk may lack it.
    check(
        reported >= on_disk,
        "read_committed of a clone",
        &reported,
        &format!(
            "{on_disk:?}, which is the value on the disk. All clones of a storage must share the \
             same state. (1.3)"
        ),
    );
}

#[tokio::test]
async fn what_the_disk_has_refused_is_not_shown() {
    let disk = Arc::<TestDisk>::default();
    let mut storage = disk.open_storage();
    storage
        .append_to_log(vec![blank(0)])
        .await
        .expect("the disk works");
    check_eq(
        "the indexes in the log after one append",
        indexes(&mut storage).await,
        vec![0],
        "After a successful append, the log must contain the new entry. (1.3)",
    );

    disk.fill();
    // The vote is repeated, since a storage that skips an unchanged one might take it for stored.
    let results = [
        storage.append_to_log(vec![blank(1)]).await,
        storage.save_vote(&Vote::new(3, 1)).await,
        storage.save_vote(&Vote::new(3, 1)).await,
    ];
    let action = "append_to_log, save_vote and the same save_vote again, on a full disk";
    let rule = "a `StorageError` from each, because the disk has failed (1.3)";
    check(results.iter().all(Result::is_err), action, &results, rule);

    let rule = "If writing a change to the disk fails, the storage must not report that change as \
                stored. (1.3)";
    check_eq(
        "whether the log has an entry whose append failed on a full disk",
        indexes(&mut storage).await.contains(&1),
        false,
        rule,
    );
    check_eq(
        "read_vote after save_vote failed on a full disk",
        storage.read_vote().await.ok().flatten(),
        None,
        rule,
    );
}

#[tokio::test]
async fn a_long_log_has_no_hole_after_a_crash_at_any_write() {
    let disk = Arc::<TestDisk>::default();
    let mut storage = disk.open_storage();
    let appended = storage.blocking_append((0..MANY as u64).map(blank)).await;
    appended.expect("the disk works");
    check_eq(
        "the number of entries after one long append and a crash",
        indexes(&mut disk.after_crash().open_storage()).await.len(),
        MANY,
        DURABLE_LOG,
    );

    let middle = MANY as u64 / 2;
    let crash_points = disk.record_crash_points();
    let truncated = storage.truncate_after(Some(log_id(1, middle - 1))).await;
    truncated.expect("the disk works");
    check_crashes("truncate_after", crash_points, &disk, &mut storage).await;

    // A few entries must remain, or no hole could show.
    let crash_points = disk.record_crash_points();
    let purged = purge(&mut storage, &disk, log_id(1, middle - 9)).await;
    purged.expect("the disk works");
    check_crashes("purge", crash_points, &disk, &mut storage).await;
}

/// Checks the log that a crash would have left during `call`, and just after it.
async fn check_crashes(
    call: &str,
    crash_points: Receiver<Arc<TestDisk>>,
    disk: &TestDisk,
    storage: &mut MemStorage,
) {
    let mut reopened = disk.after_crash().open_storage();
    // At the first crash point, the call has not written anything yet.
    for crashed in crash_points.try_iter().skip(1) {
        check_no_hole(call, &mut crashed.open_storage()).await;
    }
    check_no_hole(call, &mut reopened).await;
    testbed::check_items(
        &format!("the indexes on the disk after {call}"),
        &indexes(&mut reopened).await,
        &indexes(storage).await,
        DURABLE_LOG,
    );
}

async fn check_no_hole(call: &str, storage: &mut MemStorage) {
    let state = storage.get_log_state().await.expect("the disk works");
    let first = state.last_purged_log_id.map_or(0, |id| id.index + 1);
    let hole = (first..)
        .zip(indexes(storage).await)
        .find(|(expected, actual)| expected != actual)
        .map(|(expected, _)| expected);
    let action = format!(
        "the first index that is neither purged nor in the log after a crash during {call}"
    );
    check_eq(&action, hole, None, DURABLE_LOG);
}
