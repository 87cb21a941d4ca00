//! What the element's script needs besides the documented methods of a figure.

use ringside_figure::block::{BlockError, FigureBlock, resolve_options, schedule_actions};
use ringside_figure::spec::FigureSpec;
use ringside_figure::views::View;
use ringside_simulator::share::RunLink;
use wasm_bindgen::JsError;
use web_sys::{HtmlElement, Node};

use super::{Figure, FigureModel, draw_and_dispatch, seconds_since_start};
use crate::browser;

/// `file` is what the attributes lead to, and `loaded` a scenario that a script has put in their place. `block`
/// is where the attributes come from, for the lines of errors. `described` is its run, if attributes can't describe that.
pub fn start_figure(
    host: HtmlElement,
    root: &Node,
    [file, loaded]: [Option<String>; 2],
    site_url: &str,
    view: Result<Option<Box<dyn View>>, BlockError>,
    block: Option<FigureBlock>,
    described: Option<FigureSpec>,
) -> Result<Figure, JsError> {
    let attribute: &dyn Fn(&str) -> Option<String> = &|name| host.get_attribute(name);
    let locate = |error| match &block {
        Some(block) => block.locate(error),
        None => error,
    };
    let view = view.map_err(locate)?;
    let options = match (loaded, described) {
        (None, Some(spec)) => spec,
        (Some(text), _) => FigureSpec::from_permalink(RunLink::from_file(&text)?, attribute)?,
        (None, None) => resolve_options(attribute, file.as_deref()).map_err(locate)?,
    };
    let figure = Figure::with_options(host, root, options, site_url)?;
    figure.state.borrow_mut().view = view;
    Ok(figure)
}

/// Applies what the attribute `do` takes. Returns the second at which that ends.
pub fn apply_actions(figure: &Figure, text: &str) -> Result<f64, BlockError> {
    figure.wake();
    figure.update_model(|model| schedule_actions(model, text)).map(seconds_since_start)
}

pub fn read_figure<T>(figure: &Figure, read: impl FnOnce(&FigureModel) -> T) -> T {
    read(&figure.state.borrow().model)
}

/// Draws in light colours, and at once: a page that is being printed gets no animation frame.
pub fn draw_for_print(figure: &Figure) {
    {
        let state = &mut *figure.state.borrow_mut();
        state.set_theme(false);
        state.cancel_frame();
        state.last_frame_at = None;
        // The walk’s arrow would be printed as it sets off.
        state.has_been_seen = true;
        if !state.model.is_searching() {
            state.model.finish_pending_work();
        }
        if let Some(view) = &mut state.view {
            view.update(&mut state.model, &mut || true);
        }
    }
    draw_and_dispatch(&figure.state, browser::performance_now());
}
