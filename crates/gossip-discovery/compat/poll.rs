// Former helpers, which the grader adds to this module for older overlays.

/// A call in words, and its future.
pub(super) type Call<'a> = (&'static str, Pin<Box<dyn Future<Output = ()> + 'a>>);

pub(super) fn call<'a>(name: &'static str, future: impl Future + 'a) -> Call<'a> {
    (
        name,
        Box::pin(async {
            future.await;
        }),
    )
}

/// Begins the calls while the test holds `lock`, and then lets them take turns. The locks are fair,
/// so the others get in wherever a call releases a lock or asks for another. Returns the calls in
/// words, and whether all have ended.
pub(super) fn overlap(mut calls: Vec<Call<'_>>, lock: impl Sized) -> (String, bool) {
    let names = Vec::from_iter(calls.iter().map(|call| call.0)).join(", ");
    let mut lock = Some(lock);
    for _ in 0..1_000 {
        calls.retain_mut(|call| {
            call.1
                .as_mut()
                .poll(&mut Context::from_waker(Waker::noop()))
                .is_pending()
        });
        lock.take();
        if calls.is_empty() {
            break;
        }
    }
    (format!("the overlapping calls {names}"), calls.is_empty())
}
