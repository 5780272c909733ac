<template>
    <svg viewBox="0 0 500 290" role="img" aria-labelledby="paused-leader">
        <title id="paused-leader">
            A leads with token 7 and is paused. B takes over with token 8 and writes. A wakes, and its write is refused.
        </title>
        <text x="28" y="61">A</text>
        <rect class="term" x="52" y="36" width="140" height="40" rx="6" />
        <text x="122" y="61">leads, token 7</text>
        <rect class="pause" x="196" y="36" width="204" height="40" rx="6" />
        <text x="298" y="61">paused; lease expires</text>
        <rect class="stale" x="404" y="36" width="76" height="40" rx="6" />
        <text x="442" y="61">wakes</text>

        <text x="28" y="131">B</text>
        <rect class="pause" x="52" y="106" width="214" height="40" rx="6" />
        <text x="190" y="131">waits</text>
        <rect class="term" x="270" y="106" width="210" height="40" rx="6" />
        <text x="352" y="131">leads, token 8</text>

        <rect class="data" x="20" y="194" width="468" height="74" rx="6" />
        <text x="254" y="255">Your data, behind a guard</text>
        <g class="written">
            <path d="M122 76v114m-6-8 6 8 6-8M320 146v44m-6-8 6 8 6-8" />
            <text x="122" y="220">7 written</text>
            <text x="320" y="220">8 written</text>
        </g>
        <g class="refused">
            <path d="M442 76v98m-7 2 14 14m0-14-14 14" />
            <text x="438" y="220">7 refused</text>
        </g>
    </svg>
</template>

<style scoped>
svg { width: 100%; border: 1px solid var(--vp-c-divider); border-radius: 12px; }
text { fill: currentColor; font-size: 15px; text-anchor: middle; }
path { fill: none; stroke: currentColor; stroke-width: 2; }
.term { fill: var(--vp-c-brand-soft); stroke: var(--vp-c-brand-1); }
.pause { fill: none; stroke: var(--vp-c-text-3); stroke-dasharray: 4; }
.stale { fill: var(--vp-c-red-soft); stroke: var(--vp-c-red-1); }
.data { fill: var(--vp-c-default-soft); }
.written { color: var(--vp-c-green-1); font-weight: 600; }
.refused { color: var(--vp-c-red-1); font-weight: 600; }
</style>
