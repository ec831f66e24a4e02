// SPDX-License-Identifier: BSL-1.0
import { connect } from "/hearsay.js";

const colours = ["tomato", "gold", "seagreen", "royalblue", "orchid"];
const tremor = 4;  // a click can move the pointer by fewer pixels
const node = connect();
const shapes = node.map("canvas");
const canvas = /** @type {SVGSVGElement} */ (/** @type {unknown} */ (document.getElementById("canvas")));
const status = /** @type {HTMLElement} */ (document.getElementById("status"));
canvas.style.border = "1px solid gray";
canvas.style.touchAction = "none";

/**
 * Sends a change of a shape to the node.
 * @param {string} what
 * @param {string} key
 * @param {object} more
 */
const change = (what, key, more = {}) => node.ask({ do: what, object: "canvas", key, ...more })
  .catch((refused) => { status.textContent = refused.message; });
/**
 * @param {string} key
 * @param {number} x
 * @param {number} y
 */
const move = (key, x, y) => change("move", key, { x: Math.round(x), y: Math.round(y) });

/** @type {Map<string, SVGGElement>} */
const circles = new Map();  // by key
let dragged = "";           // the key of a circle that follows the pointer
let moved = false;
let grip = { x: 0, y: 0 };  // from the pointer to the centre of that circle

/** @param {string} key */
function draw(key) {
  const shape = shapes.get(key);
  let group = circles.get(key);
  if (!shape) {
    group?.remove();
    circles.delete(key);
    return;
  }
  if (!group) {
    group = canvas.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "g"));
    group.innerHTML = '<circle r="30"/><text text-anchor="middle" dy="5" pointer-events="none"/>';
    group.tabIndex = 0;
    group.dataset.key = key;
    circles.set(key, group);
  }
  if (dragged !== key) group.setAttribute("transform", `translate(${shape.x} ${shape.y})`);
  group.children[0].setAttribute("fill", shape.colour);
  group.children[1].textContent = shape.likes || "";
  group.setAttribute("aria-label", `${shape.colour} circle, ${shape.likes} likes`);
}
shapes.addEventListener("change", (/** @type {Event} */ event) => /** @type {CustomEvent} */ (event).detail.keys.forEach(draw));

/** @param {Event} event */
const key_of = (event) => /** @type {Element} */ (event.target).closest("g")?.dataset.key ?? "";

canvas.addEventListener("pointerdown", (event) => {
  dragged = key_of(event);
  moved = false;
  if (!dragged) return;
  canvas.setPointerCapture(event.pointerId);
  const { x, y } = shapes.get(dragged);
  grip = { x: x - event.offsetX, y: y - event.offsetY };
});
canvas.addEventListener("pointermove", ({ offsetX, offsetY }) => {
  if (!dragged) return;
  const { x, y } = shapes.get(dragged) ?? {};
  moved ||= !(Math.hypot(offsetX + grip.x - x, offsetY + grip.y - y) < tremor);
  if (!moved) return;
  circles.get(dragged)?.setAttribute("transform", `translate(${offsetX + grip.x} ${offsetY + grip.y})`);
});
canvas.addEventListener("pointerup", ({ offsetX, offsetY }) => {
  const key = dragged;
  dragged = "";
  if (!key) {
    const fresh = node.new_id();
    move(fresh, offsetX, offsetY);
    change("paint", fresh, { colour: colours[Math.floor(Math.random() * colours.length)] });
  } else if (moved) {
    move(key, offsetX + grip.x, offsetY + grip.y);
  } else {
    change("like", key);
  }
});
canvas.addEventListener("pointercancel", () => {
  const key = dragged;
  dragged = "";
  if (key) draw(key);
});

/** @type {Record<string, number[]>} */
const steps = { ArrowLeft: [-10, 0], ArrowRight: [10, 0], ArrowUp: [0, -10], ArrowDown: [0, 10] };
canvas.addEventListener("keydown", (event) => {
  const key = key_of(event);
  const shape = shapes.get(key);
  if (!shape) return;
  if (event.key in steps) {
    move(key, shape.x + steps[event.key][0], shape.y + steps[event.key][1]);
  } else if (event.key === "c") {
    change("paint", key, { colour: colours[(colours.indexOf(shape.colour) + 1) % colours.length] });
  } else if (event.key === "Delete") {
    change("erase", key);
  } else {
    return;
  }
  event.preventDefault();
});

node.addEventListener("lost", () => { status.textContent = "The node does not answer."; });
node.addEventListener("found", () => { status.textContent = ""; });
