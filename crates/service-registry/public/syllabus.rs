//! The syllabus's test of comparisons. Its other nine tests, whose names also begin with `test_`,
//! are in `keys.rs`, `watches.rs` and `services.rs`.

use crate::{Compare, CompareResult, CompareTarget, RegistryConfig, ServiceRegistry, Transaction};

/// Section 1.5, no hint.
#[test_kit::test]
async fn test_compare_target_variants() {
    let registry = ServiceRegistry::new(RegistryConfig::default());
    for (target, holds) in [
        (CompareTarget::Version(1), true),
        (CompareTarget::CreateRevision(10), true),
        (CompareTarget::ModRevision(20), true),
        (CompareTarget::Value(vec![1, 2, 3]), false),
        (CompareTarget::Lease(12345), true),
    ] {
        let compare = vec![Compare {
            key: "/absent".to_owned(),
            target: target.clone(),
            result: CompareResult::Less,
        }];
        let txn = Transaction {
            compare,
            ..Transaction::default()
        };
        let response = registry.txn(txn).await;
        assert_eq!(
            response
                .expect("a comparison should not be refused")
                .succeeded,
            holds,
            "`Less` than {target:?}: an absent key has version, revisions and lease 0, and no \
             value"
        );
    }
}
