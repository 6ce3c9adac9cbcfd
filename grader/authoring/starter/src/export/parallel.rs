//! Spreads an export over several threads, since parsing all exercises takes a while.

/// The parser is recursive, so each worker gets a stack as large as the main thread's.
const STACK_BYTES: usize = 8 << 20;

/// Maps `items` in parallel. If several fail, returns the error of the earliest item.
pub(super) fn try_map<T: Send, R: Send, E: Send>(
    items: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    processes::parallel::run_on_stacks_of(
        STACK_BYTES,
        threads,
        items,
        || (),
        |(), item, _| work(item),
    )
    .expect("the system starts threads")
    .into_iter()
    .collect()
}
