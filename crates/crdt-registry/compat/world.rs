// Former names, which the grader adds to this module for older overlays.

pub(super) const KINDS: [Kind; 5] = [
    Kind::GCounter,
    Kind::PNCounter,
    Kind::LWWRegister,
    Kind::ORSet,
    Kind::LWWMap,
];
