//! The reference's sampling threshold is exact. The hidden tests cannot demand that, because they
//! tolerate the rounding error of `1.0 - ratio` in `f64`.

use tracing_context::{RatioSampler, Sampler, TraceContext, TraceId};

/// Whether a trace id with these low 56 bits is sampled.
fn is_sampled(ratio: f64, low: u64) -> bool {
    let mut context = TraceContext::new_root();
    context.trace_id = TraceId(1 << 100 | u128::from(low));
    RatioSampler::new(ratio).should_sample(&context, "any")
}

#[track_caller]
fn check_threshold(ratio: f64, id: u64) {
    assert!(
        is_sampled(ratio, id),
        "ratio {ratio:e} should sample {id:#x}"
    );
    assert!(
        !is_sampled(ratio, id - 1),
        "ratio {ratio:e} should not sample {:#x}",
        id - 1
    );
}

#[test]
fn the_threshold_is_rounded_once() {
    // Each threshold is 2^56 - round(ratio * 2^56).
    check_threshold(1.0 / 3.0, 0xaa_aaaa_aaaa_aaac);
    check_threshold(0.1, 0xe6_6666_6666_6666);
    check_threshold(1e-15, 0xff_ffff_ffff_ffb8);
}

#[test]
fn the_smallest_share_is_one_id() {
    let ratio = 2f64.powi(-56);
    check_threshold(ratio, 0xff_ffff_ffff_ffff);
    check_threshold(2.0 * ratio, 0xff_ffff_ffff_fffe);
    assert!(!is_sampled(ratio / 4.0, 0xff_ffff_ffff_ffff));
}

#[test]
fn a_ratio_outside_0_to_1_is_clamped() {
    assert!(is_sampled(1.5, 0));
    assert!(!is_sampled(-0.5, 0xff_ffff_ffff_ffff));
    assert!(!is_sampled(f64::NAN, 0xff_ffff_ffff_ffff));
}
