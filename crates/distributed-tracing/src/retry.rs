//! Which failed exports are repeated, and when (OTLP specification, "Failures" and "Throttling").

use std::error::Error;
use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

use tonic::{Code, Status};

use crate::ExportError;
use crate::config::RetryPolicy;
use crate::status::{is_reset, is_too_large, retry_delay};

/// Calls `attempt` until it succeeds, fails in a way that no retry can change, or the policy's
/// timeout has passed.
pub async fn retry<T, F>(
    policy: RetryPolicy,
    mut attempt: impl FnMut() -> F,
) -> Result<T, ExportError>
where
    F: Future<Output = Result<T, Status>>,
{
    let mut last_failure = "no answer".to_owned();
    let attempts = async {
        let mut backoff = policy.initial_backoff.min(policy.max_backoff);
        loop {
            let status = match attempt().await {
                Ok(answer) => return Ok(answer),
                Err(status) if is_retryable(&status) => status,
                Err(status) => return Err(ExportError(format!("export refused: {status}"))),
            };
            last_failure = status.to_string();
            let requested = retry_delay(&status).unwrap_or_default();
            tokio::time::sleep(with_jitter(backoff).max(requested)).await;
            backoff = backoff.saturating_mul(2).min(policy.max_backoff);
        }
    };

    let result = tokio::time::timeout(policy.timeout, attempts).await;
    result.unwrap_or_else(|_| {
        let timeout = policy.timeout;
        Err(ExportError(format!(
            "export not confirmed within {timeout:?}: {last_failure}"
        )))
    })
}

fn is_retryable(status: &Status) -> bool {
    // tonic reports a broken connection under several codes, always with its cause.
    if status.source().is_some_and(|error| !is_reset(error)) {
        return true;
    }
    match status.code() {
        Code::Cancelled
        | Code::DeadlineExceeded
        | Code::Aborted
        | Code::Unavailable
        | Code::DataLoss => true,
        Code::OutOfRange => !is_too_large(status),
        // With a delay, the collector says that it will recover.
        Code::ResourceExhausted => retry_delay(status).is_some(),
        _ => false,
    }
}

/// Shortens `backoff` at random by up to half, so that clients do not all retry at the same time.
fn with_jitter(backoff: Duration) -> Duration {
    let per_mille = RandomState::new().hash_one(()) % 500;
    backoff - backoff / 1000 * per_mille as u32
}

#[cfg(test)]
mod tests {
    use std::future::ready;
    use std::time::Duration;

    use tokio::time::Instant;
    use tonic::{Code, Status};

    use crate::{RetryPolicy, retry};

    /// A status whose `google.rpc.Status` has one detail of this type, with a delay of `seconds`
    /// and 500 ms.
    fn with_detail(code: Code, type_name: &str, seconds: u8) -> Status {
        let field = |tag: u8, bytes: &[u8]| [&[tag << 3 | 2, bytes.len() as u8], bytes].concat();
        // A protobuf `Duration`: field 1 is `seconds`, and field 2 is 500,000,000 ns as a varint.
        let delay = field(1, &[0x08, seconds, 0x10, 0x80, 0xca, 0xb5, 0xee, 0x01]);
        let url = format!("type.googleapis.com/google.rpc.{type_name}");
        let detail = [field(1, url.as_bytes()), field(2, &delay)].concat();
        let details = [vec![0x08, code as u8], field(3, &detail)].concat();
        Status::with_details(code, "slow down", details.into())
    }

    /// Whether `retry` succeeds if only its first attempt fails, and after how many whole tenths of
    /// a second it ends.
    async fn after_one_failure(status: Status) -> (bool, u128) {
        let started = Instant::now();
        let mut failure = Some(status);
        let attempt = || ready(failure.take().map_or(Ok(()), Err));
        let result = retry(RetryPolicy::default(), attempt).await;
        (result.is_ok(), started.elapsed().as_millis() / 100)
    }

    #[tokio::test(start_paused = true)]
    async fn a_collector_that_throttles_is_not_called_before_its_delay() {
        for code in [Code::Unavailable, Code::ResourceExhausted] {
            let soon = after_one_failure(with_detail(code, "RetryInfo", 7)).await;
            assert_eq!(soon, (true, 75), "{code:?} with a delay of 7.5 s");
            let late = after_one_failure(with_detail(code, "RetryInfo", 30)).await;
            assert_eq!(late, (false, 100), "{code:?} with a delay past the timeout");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn other_details_make_no_refusal_temporary() {
        let garbled = Status::with_details(Code::ResourceExhausted, "full", vec![0xff].into());
        let refusals = [
            with_detail(Code::ResourceExhausted, "QuotaFailure", 1),
            with_detail(Code::InvalidArgument, "RetryInfo", 1),
            garbled,
        ];
        for status in refusals {
            let found = after_one_failure(status.clone()).await;
            assert_eq!(found, (false, 0), "{status:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_delay_shortens_no_backoff() {
        let policy = RetryPolicy {
            initial_backoff: Duration::from_secs(4),
            max_backoff: Duration::from_secs(4),
            ..RetryPolicy::default()
        };
        let started = Instant::now();
        let mut failure = Some(with_detail(Code::Unavailable, "RetryInfo", 0));
        let attempt = || ready(failure.take().map_or(Ok(()), Err));
        retry(policy, attempt).await.unwrap();
        let took = started.elapsed();
        assert!(
            took >= Duration::from_secs(2),
            "expected 2 to 4 s: {took:?}"
        );
    }
}
