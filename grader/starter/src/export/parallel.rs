//! Most of an export is parsing, and a learner waits for it.

/// As much as a main thread has: the parser is recursive.
const STACK_BYTES: usize = 8 << 20;

/// Does `work` on all processors. The error is that of the first item that has one.
pub(super) fn try_map<T: Send, R: Send, E: Send>(
    items: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    rules::parallel::run_on_stacks_of(STACK_BYTES, threads, items, || (), |(), item, _| work(item))
        .expect("the system starts threads")
        .into_iter()
        .collect()
}
