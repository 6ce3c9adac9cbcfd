//! The two sides of each comparison: the reference's types and the submission's.

testbed::sides!(
    #[allow(unused, reason = "some tests are about the submission alone")]
    pub(crate) "side.rs"
);
