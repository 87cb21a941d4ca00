use crate::figure::explainer::SettingsError;
use crate::figure::explainer::drawing::Drawing;
use crate::figure::explainer::query::Query;

pub(in crate::figure::explainer) fn draw(query: &Query, _width: f64) -> Result<Drawing, SettingsError> {
    Err(query.invalid("idea"))
}
