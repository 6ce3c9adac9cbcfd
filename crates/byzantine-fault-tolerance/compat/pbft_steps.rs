// Former names, which the grader adds to this module for older overlays. They must stay for as long
// as overlays of the releases that had them are supported.

pub(super) use self::Action as Deed;
