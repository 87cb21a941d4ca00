//! What the element's script needs besides the released methods of a figure.

use wasm_bindgen::JsError;
use web_sys::{HtmlElement, Node};

use super::Figure;
use crate::figure::block::{parse_commands, resolve_options};
use crate::figure::spec::FigureSpec;
use crate::figure::views::View;
use crate::simulator::share::RunLink;

/// `file` is what the attributes lead to, and `loaded` a scenario that a script has put in their place.
pub fn start_figure(
    host: HtmlElement,
    root: &Node,
    [file, loaded]: [Option<String>; 2],
    site_url: &str,
    view: Option<Box<dyn View>>,
) -> Result<Figure, JsError> {
    let attribute: &dyn Fn(&str) -> Option<String> = &|name| host.get_attribute(name);
    let options = match loaded {
        Some(text) => FigureSpec::from_permalink(RunLink::from_file(&text)?, attribute)?,
        None => resolve_options(attribute, file.as_deref())?,
    };
    let figure = Figure::with_options(host, root, options, site_url)?;
    figure.state.borrow_mut().view = view;
    Ok(figure)
}

/// Applies an action in words, or a command as JSON.
pub fn apply_action(figure: &Figure, text: &str) -> Result<(), JsError> {
    let commands = parse_commands(text).map_err(|reason| JsError::new(&reason))?;
    Ok(figure.update_model(|model| model.apply_all(commands))?)
}
