// A line over time, with the value under the pointer.
import { draw, make, put } from "../dom.js";

const width = 320;
const height = 76;

/**
 * @param {string} title what is shown
 * @param {function} write how a value is written
 * @returns `{ element, show(times, values) }`: times in milliseconds; values that are not known are null
 */
export function chart(title, write, { startsAtZero = false } = {}) {
  const current = make("strong", { class: "figure" }, "–");
  const when = make("small", {}, "");
  const area = draw("path", { class: "area" });
  const line = draw("path", { class: "line" });
  const mark = draw("path", { class: "mark" });
  const picture = draw(
    "svg",
    { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: "none", role: "img", "aria-label": title },
    area,
    line,
    mark,
  );
  const valueAxis = make("div", { class: "axis values" });
  const timeAxis = make("div", { class: "axis times" });
  const element = make(
    "section",
    { class: "card chart" },
    make("div", { class: "row spread" }, make("h3", {}, title), when),
    current,
    make("div", { class: "plot" }, valueAxis, picture, timeAxis),
  );
  let times = [];
  let values = [];

  const latest = () => {
    const value = values.findLast(value => value !== null);
    current.textContent = value === undefined ? "–" : write(value);
    when.textContent = "";
    mark.removeAttribute("d");
  };

  picture.addEventListener("pointermove", event => {
    if (times.length < 2) return;
    const box = picture.getBoundingClientRect();
    const time = times[0] + ((event.clientX - box.left) / box.width) * (times.at(-1) - times[0]);
    let nearest = 0;
    times.forEach((other, index) => {
      if (Math.abs(other - time) < Math.abs(times[nearest] - time)) nearest = index;
    });
    current.textContent = values[nearest] === null ? "–" : write(values[nearest]);
    when.textContent = moment(times[nearest], times.at(-1) - times[0]);
    const x = place(times[nearest], times);
    mark.setAttribute("d", `M${x} 0V${height}`);
  });
  picture.addEventListener("pointerleave", latest);

  return {
    element,
    show(newTimes, newValues) {
      times = newTimes;
      values = newValues;
      const { top, bottom, ticks } = paths(times, values, startsAtZero);
      put(
        valueAxis,
        ticks.map(value => make("small", {}, write(value))),
      );
      put(
        timeAxis,
        (top ? [times[0], times.at(-1)] : []).map(time => make("small", {}, moment(time, times.at(-1) - times[0]))),
      );
      line.setAttribute("d", top);
      area.setAttribute("d", bottom);
      latest();
    },
  };
}

const place = (time, times) => ((time - times[0]) / Math.max(1, times.at(-1) - times[0])) * width;

/** The line, and the same closed along the lower edge. A gap in the values is a gap in the line. */
function paths(times, values, startsAtZero) {
  const known = values.filter(value => value !== null);
  if (known.length < 2) return { top: "", bottom: "", ticks: [] };
  const highest = Math.max(...known);
  const lowest = startsAtZero ? 0 : Math.min(...known);
  // A value that never changes is a line in the middle.
  const range = highest - lowest || Math.max(1, Math.abs(highest)) * 2;
  const base = highest === lowest ? lowest - range / 2 : lowest;
  const y = value => height - 4 - ((value - base) / range) * (height - 10);
  let top = "";
  let bottom = "";
  let start = null;
  values.forEach((value, index) => {
    if (value === null) {
      start = null;
      return;
    }
    const x = place(times[index], times).toFixed(1);
    top += `${start === null ? "M" : "L"}${x} ${y(value).toFixed(1)}`;
    start ??= x;
    const isLast = index === values.length - 1 || values[index + 1] === null;
    if (isLast) bottom += `${top.slice(top.lastIndexOf("M"))}L${x} ${height}L${start} ${height}Z`;
  });
  return { top, bottom, ticks: [...new Set([highest, lowest])] };
}

function moment(time, span) {
  const form =
    span > 2 * 86_400_000
      ? { month: "short", day: "numeric", hour: "2-digit" }
      : { hour: "2-digit", minute: "2-digit" };
  return new Intl.DateTimeFormat("en-GB", form).format(time);
}
