//! Shortens a failing list of steps.

/// The environment variable that turns shrinking off when it is `0`. The course's tools set it where it
/// only matters whether a test fails.
const SHRINK_VARIABLE: &str = "SPLITBRAIN_SHRINK";

/// Returns whether failures are to be shrunk.
pub(crate) fn is_wanted() -> bool {
    std::env::var_os(SHRINK_VARIABLE).is_none_or(|value| value != "0")
}

/// Plays the `steps`.
///
/// # Errors
///
/// If they fail, this removes steps until each remaining one is needed for a failure, and returns
/// those with their error.
pub fn shrink<T: Clone, E>(
    mut steps: Vec<T>,
    mut play: impl FnMut(&[T]) -> Result<(), E>,
) -> Result<(), (Vec<T>, E)> {
    let Err(mut error) = play(&steps) else {
        return Ok(());
    };
    if is_wanted() {
        remove_steps(&mut steps, |shorter| {
            Some(play(shorter).map_err(|simpler| error = simpler).is_err())
        });
    }
    Err((steps, error))
}

/// Removes ever smaller chunks of the `steps`, as long as the rest `still_fails`. That returns `None`
/// to stop early.
pub(crate) fn remove_steps<T: Clone>(
    steps: &mut Vec<T>,
    mut still_fails: impl FnMut(&[T]) -> Option<bool>,
) {
    let mut chunk = steps.len().div_ceil(2);
    while !steps.is_empty() {
        let len = steps.len();
        for start in (0..len).step_by(chunk).rev() {
            let end = steps.len().min(start + chunk);
            let shorter = [&steps[..start], &steps[end..]].concat();
            match still_fails(&shorter) {
                Some(true) => *steps = shorter,
                Some(false) => {}
                None => return,
            }
        }
        // Removing one step can make another unnecessary, so single steps may take several passes.
        if chunk == 1 && steps.len() == len {
            break;
        }
        chunk = chunk.div_ceil(2);
    }
}
