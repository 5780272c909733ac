// The partitions of one workload, a square each. A canvas, because there can be 16,384.

import { address, colour, count, fill, find, go, named, say, visible } from './elements.js';

const HEIGHT_PIXELS = 300;
const SIDE_PIXELS_MAX = 44;
const GROW_MILLIS = 400;

const canvas = find('#map');
let workload = '';
let squares = [];
let columns = 1;
let chosen = 0;
let frame;

function draw() {
  const width = canvas.clientWidth;
  if (!width || !squares.length) return;
  columns = Math.ceil(width / Math.min(SIDE_PIXELS_MAX, Math.sqrt((width * HEIGHT_PIXELS) / squares.length)));
  const side = Math.round((width * devicePixelRatio) / columns);
  Object.assign(canvas, { width: side * columns, height: side * Math.ceil(squares.length / columns) });
  const pen = canvas.getContext('2d');
  const style = getComputedStyle(canvas);
  const box = (i, inset) =>
    [(i % columns) * side + inset, Math.floor(i / columns) * side + inset, side - 1 - 2 * inset, side - 1 - 2 * inset];
  const now = matchMedia('(prefers-reduced-motion)').matches ? Infinity : performance.now();
  const missing = ({ since }) => Math.max(0, 1 - (now - since) / GROW_MILLIS);
  pen.strokeStyle = style.getPropertyValue('--bad');
  squares.forEach((square, i) => {
    if (square.owner === undefined) {
      pen.strokeRect(...box(i, 0.5));
    } else {
      pen.fillStyle = colour(square.owner);
      pen.fillRect(...box(i, (missing(square) * side) / 3));
    }
  });
  Object.assign(pen, { strokeStyle: style.color, lineWidth: 2 }).strokeRect(...box(chosen, 0));
  if (squares.some(missing)) drawSoon();
}

function drawSoon() {
  cancelAnimationFrame(frame);
  frame = requestAnimationFrame(draw);
}

function choose(partition) {
  chosen = Math.max(0, Math.min(squares.length - 1, partition));
  say('#partition', `Partition ${chosen}: ${visible(squares[chosen].owner ?? 'no owner')}`);
  drawSoon();
}

function open() {
  go(address({ section: 'elections', key: `${workload}/`, name: `${workload}/${chosen}` }));
}

canvas.onclick = open;
canvas.onmousemove = ({ offsetX, offsetY }) => {
  const side = canvas.clientWidth / columns;
  choose(Math.floor(offsetY / side) * columns + Math.floor(offsetX / side));
};
canvas.onkeydown = (event) => {
  const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns, Home: -Infinity, End: Infinity };
  if (event.key === 'Enter') open();
  if (event.key in steps) {
    event.preventDefault();
    choose(chosen + steps[event.key]);
  }
};

export function showMap(map) {
  find('#workload').hidden = !map;
  if (!map) return;
  const { name, members = [], owners } = map;
  const owned = new Map(members.toSorted().map((member) => [member, 0]));
  workload = name;
  squares = owners.map((index, i) => {
    const owner = members[index];
    if (index >= 0) owned.set(owner, owned.get(owner) + 1);
    return squares[i] && squares[i].owner === owner ? squares[i] : { owner, since: performance.now() };
  });
  say('#workload h2', visible(name));
  fill('#owner-rows', [...owned].map(([member, partitions]) => [`/${member}`, named(member), count(partitions)]));
  choose(chosen);
}
