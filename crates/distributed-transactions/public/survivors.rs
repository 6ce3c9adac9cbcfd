//! Three-phase commit after the coordinator has failed.

use crate::ThreePCState::{Aborted, Committed, PreCommitted, Ready};
use crate::ThreePhaseParticipant;

/// Section 1.5.
#[test_kit::test]
fn survivors_decide_by_what_they_can_see() {
    for (own, others, expected) in [
        (Ready, vec![Ready], Aborted),
        (Ready, vec![PreCommitted], Committed),
        (PreCommitted, vec![Ready], Committed),
        // A participant restarts after the others have decided.
        (PreCommitted, vec![Aborted], Aborted),
        (Ready, vec![Committed], Committed),
        // Two participants with a partition between them.
        (Ready, vec![], Aborted),
        (PreCommitted, vec![], Committed),
    ] {
        let mut participant = ThreePhaseParticipant::restore(own);
        participant.on_timeout(&others);
        assert_eq!(
            participant.state(),
            expected,
            "a participant that is {own:?} and reaches {others:?} should follow the first \
             matching row of the table in section 1.5"
        );
    }
}
