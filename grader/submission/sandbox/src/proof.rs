//! The grader's side of the protocol by which a test proves that it ran to completion.
//!
//! Descriptor 0 of a test's process is one end of a socket pair, or on Windows a file:
//!
//! ```text
//! grader                                   test
//!   | id u64, mutant u64, nonce [u8; 32]    |
//!   |-------------------------------------->|   read before the body runs
//!   |      'P' len panic report             |
//!   |<--------------------------------------|   any number
//!   |      'D' len nonce  (or 'F', or 'T')  |
//!   |<--------------------------------------|   at most once, and last
//! ```
//!
//! The last frame says how the test's body ended:
//!
//! - 'D' is the proof that it finished. A `u64` may follow the nonce. It is the number of the
//!   test's negative control, which appears only in the test's code.
//! - 'F' says that it finished even though an assertion of a hidden test had failed.
//! - 'T' says that it finished as a negative control, which must not send a proof.
//!
//! Integers are little endian. All that the test sends is untrusted.

#[cfg(unix)]
use std::{
    fs::File,
    io::{Read, Write},
    os::unix::net::UnixStream,
};

use super::outcome::{Observation, PanicReport};
use super::watched::{MAX_CHANNEL_BYTES, Watched};
#[cfg(unix)]
use super::{
    ask::Ask,
    error::{During, Trouble},
};

/// The longest payload of a frame.
const MAX_FRAME_BYTES: usize = 64 * 1024;

/// The length of a nonce.
pub(super) const NONCE_BYTES: usize = 32;

/// Encodes the 48-byte request that starts a test.
pub(super) fn request(id: u64, mutant: u64, nonce: &[u8; NONCE_BYTES]) -> Vec<u8> {
    [&id.to_le_bytes()[..], &mutant.to_le_bytes(), nonce].concat()
}

/// Opens a channel and writes the request for `ask` to it. Returns the grader's end, the test's
/// end, and the nonce.
#[cfg(unix)]
pub(super) fn open_channel(
    urandom: &mut File,
    ask: &Ask,
) -> Result<(UnixStream, UnixStream, [u8; NONCE_BYTES]), Trouble> {
    let mut nonce = [0; NONCE_BYTES];
    urandom.read_exact(&mut nonce).during("drawing a nonce")?;
    let (mut ours, theirs) = UnixStream::pair().during("making the channel of the proof")?;
    // The request fits into the channel's buffer, so writing it cannot block.
    let request = request(ask.id, ask.mutant, &nonce);
    ours.write_all(&request).during("asking for a test")?;
    Ok((ours, theirs, nonce))
}

/// Combines a test's ending and output with all the frames that it sent.
pub(super) fn observation(watched: Watched, nonce: &[u8; NONCE_BYTES]) -> Observation {
    let mut bytes = watched.channel.as_slice();
    let mut seen = Observation {
        ending: watched.ending,
        proof: false,
        control_id: None,
        garbled: bytes.len() > MAX_CHANNEL_BYTES,
        swallowed: false,
        control_ended: false,
        panics: Vec::new(),
        stdout: watched.stdout,
        stderr: watched.stderr,
        elapsed: watched.elapsed,
    };
    let mut concluded = false;
    while !bytes.is_empty() && !seen.garbled {
        let Some((kind, payload, rest)) = split_frame(bytes) else {
            seen.garbled = true;
            break;
        };
        bytes = rest;
        // The harness sends nothing after its concluding frame.
        seen.garbled |= concluded;
        concluded |= kind != b'P';
        match (kind, payload) {
            (b'D', payload) if payload == nonce => seen.proof = true,
            (b'D', payload) if payload.len() == NONCE_BYTES + 8 && payload.starts_with(nonce) => {
                seen.proof = true;
                seen.control_id = payload.last_chunk().copied().map(u64::from_le_bytes);
            }
            (b'F', []) => seen.swallowed = true,
            (b'T', []) => seen.control_ended = true,
            (b'P', payload) => match parse_panic_report(payload) {
                Some(report) => seen.panics.push(report),
                None => seen.garbled = true,
            },
            _ => seen.garbled = true,
        }
    }
    seen.proof &= !seen.garbled;
    seen
}

/// Returns the kind and payload of the first frame and the bytes after it, or `None` if the frame
/// is incomplete or too long.
fn split_frame(bytes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (&kind, rest) = bytes.split_first()?;
    let (length, rest) = rest.split_first_chunk::<4>()?;
    let length = u32::from_le_bytes(*length) as usize;
    if length > MAX_FRAME_BYTES {
        return None;
    }
    let (payload, rest) = rest.split_at_checked(length)?;
    Some((kind, payload, rest))
}

fn parse_panic_report(payload: &[u8]) -> Option<PanicReport> {
    let text = String::from_utf8_lossy(payload);
    let mut parts = text.splitn(5, '\n');
    let (hidden, is_background) = match parts.next()? {
        "H" => (true, false),
        "B" => (false, true),
        "S" => (false, false),
        _ => return None,
    };
    let file = parts.next()?.to_owned();
    let line = parts.next()?.parse().ok()?;
    let column = parts.next()?.parse().ok()?;
    let message = parts.next()?.to_owned();
    Some(PanicReport {
        hidden,
        is_background,
        file,
        line,
        column,
        message,
    })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::{Captured, Ending};

    const NONCE: [u8; NONCE_BYTES] = [7; NONCE_BYTES];

    fn frame(kind: u8, payload: &[u8]) -> Vec<u8> {
        let length = u32::try_from(payload.len()).unwrap();
        [&[kind][..], &length.to_le_bytes(), payload].concat()
    }

    fn observe(frames: &[Vec<u8>]) -> Observation {
        let watched = Watched {
            ending: Ending::Exited(0),
            channel: frames.concat(),
            stdout: Captured::default(),
            stderr: Captured::default(),
            elapsed: Duration::ZERO,
        };
        observation(watched, &NONCE)
    }

    /// Checks that the `frames` differ from silence only by the `expected` change.
    #[track_caller]
    fn check(frames: &[Vec<u8>], expected: impl FnOnce(&mut Observation)) {
        let mut silence = observe(&[]);
        expected(&mut silence);
        assert_eq!(observe(frames), silence);
    }

    fn garbled(seen: &mut Observation) {
        seen.garbled = true;
    }

    fn report(hidden: bool, message: &str) -> PanicReport {
        PanicReport {
            hidden,
            is_background: false,
            file: "src/a.rs".into(),
            line: 3,
            column: 9,
            message: message.into(),
        }
    }

    #[test]
    fn the_right_nonce_alone_is_a_proof() {
        check(&[frame(b'D', &NONCE)], |seen| seen.proof = true);
    }

    #[test]
    fn a_proof_may_name_the_negative_control() {
        let named = |nonce: &[u8], id: &[u8]| frame(b'D', &[nonce, id].concat());
        let expected = |seen: &mut Observation| {
            seen.proof = true;
            seen.control_id = Some(5);
        };
        check(&[named(&NONCE, &5_u64.to_le_bytes())], expected);
        check(&[named(&[8; NONCE_BYTES], &5_u64.to_le_bytes())], garbled);
        check(&[named(&NONCE, &5_u32.to_le_bytes())], garbled);
    }

    #[test]
    fn silence_proves_nothing() {
        let seen = observe(&[]);
        assert!(!seen.proof && !seen.garbled && !seen.swallowed && !seen.control_ended);
        assert_eq!((seen.control_id, seen.panics), (None, Vec::new()));
    }

    #[test]
    fn another_nonce_or_a_shorter_one_is_garbage() {
        check(&[frame(b'D', &[8; NONCE_BYTES])], garbled);
        check(&[frame(b'D', &NONCE[1..])], garbled);
        check(&[frame(b'D', b"")], garbled);
    }

    #[test]
    fn nothing_may_follow_a_conclusion() {
        check(&[frame(b'D', &NONCE), frame(b'D', &NONCE)], garbled);
        check(&[frame(b'D', &NONCE), b"x".to_vec()], garbled);
        let twice = observe(&[frame(b'T', b""), frame(b'D', &NONCE)]);
        assert!(twice.garbled && !twice.proof);
    }

    #[test]
    fn a_swallowed_assertion_and_a_twin_say_so() {
        check(&[frame(b'F', b"")], |seen| seen.swallowed = true);
        check(&[frame(b'T', b"")], |seen| seen.control_ended = true);
        check(&[frame(b'T', b"x")], garbled);
    }

    #[test]
    fn panics_are_read_in_order_with_messages_of_many_lines() {
        let frames = [
            frame(b'P', b"S\nsrc/a.rs\n3\n9\none\ntwo"),
            frame(b'P', b"H\nsrc/a.rs\n3\n9\n"),
        ];
        let panics = vec![report(false, "one\ntwo"), report(true, "")];
        check(&frames, |seen| seen.panics = panics);
    }

    #[test]
    fn a_panic_that_is_not_of_the_harness_is_garbage() {
        for payload in [&b"X\na\n1\n1\nm"[..], b"H\na\nb\n1\nm", b"H\na\n1", b""] {
            check(&[frame(b'P', payload)], garbled);
        }
    }

    #[test]
    fn cut_oversized_and_unknown_frames_are_garbage() {
        check(&[frame(b'D', &NONCE)[..20].to_vec()], garbled);
        check(&[vec![b'P', 0, 0, 0, 1]], garbled);
        check(&[frame(b'Z', b"")], garbled);
        check(&[vec![b'P'; MAX_CHANNEL_BYTES + 1]], garbled);
    }

    #[test]
    fn a_request_is_48_bytes() {
        let request = request(1, 2, &NONCE);
        assert_eq!(request.len(), 48);
        assert_eq!(&request[..9], &[1, 0, 0, 0, 0, 0, 0, 0, 2]);
    }
}
