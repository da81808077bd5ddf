// <reward-chart series="[[epochs], [SMH]]">. Its shadow root protects the plot from updates of the page.
{
  const style = document.currentScript.dataset.href;
  const compact = new Intl.NumberFormat("en", {notation: "compact", maximumSignificantDigits: 3});
  // The server cuts off an amount after three decimals, so the legend must not round it up.
  const amount = new Intl.NumberFormat("en", {roundingMode: "trunc"});

  customElements.define("reward-chart", class extends HTMLElement {
    static observedAttributes = ["series"];

    constructor() {
      super();
      const link = Object.assign(document.createElement("link"), {rel: "stylesheet", href: style});
      link.addEventListener("load", () => this.plot ?? this.draw());
      this.attachShadow({mode: "open"}).append(link);
    }

    attributeChangedCallback() {
      this.plot?.setData(this.series);
    }

    get series() {
      return JSON.parse(this.getAttribute("series"));
    }

    draw() {
      const size = () => ({width: this.clientWidth, height: this.clientHeight - 32});
      const css = name => () => getComputedStyle(this)[name];
      const axis = {stroke: css("color"), font: `12px ${css("fontFamily")()}`, ticks: {show: false}};
      this.plot = new uPlot({
        ...size(),
        cursor: {x: false, y: false, drag: {x: false}},
        legend: {markers: {show: false, fill: () => "inherit"}},
        scales: {
          x: {time: false, range: () => [(this.series[0][0] ?? 0) - 0.6, (this.series[0].at(-1) ?? 0) + 0.6]},
          y: {range: (_, min, max) => [0, max * 1.1 || 1]},
        },
        axes: [
          {...axis, size: 26, grid: {show: false}, incrs: [1, 2, 5, 10]},
          {...axis, size: 80, grid: {stroke: css("borderTopColor"), width: 1}, values: (_, all) => all.map(v => `${compact.format(v)} SMH`)},
        ],
        series: [
          {label: "Epoch", value: (plot, v) => v == null || v === plot.data[0].at(-1) ? `${plot.data[0].at(-1) ?? 0}, so far` : v},
          {
            label: "Rewards", value: (plot, v) => `${amount.format(v ?? plot.data[1].at(-1) ?? 0)} SMH`,
            fill: css("fill"), width: 0, points: {show: false}, paths: uPlot.paths.bars({size: [0.7, 48], radius: 0.15}),
          },
        ],
      }, this.series, this.shadowRoot.appendChild(document.createElement("div")));
      this.plot.root.style.fontFamily = "inherit";
      new ResizeObserver(() => this.plot.setSize(size())).observe(this);
      addEventListener("theme", () => this.plot.redraw());
    }
  });
}
