# Draws disturbances.svg from two runs of `ringo bench disturbances`. Copy their latency.tsv to
# disturbances-before.tsv and disturbances-after.tsv, and run `gnuplot disturbances.gnuplot` in this directory.

set terminal svg size 900,620 font 'sans-serif,13' background 'white'
set output 'disturbances.svg'
set datafile separator tab
set multiplot layout 2,1
set logscale y
set yrange [1:1e5]
set autoscale xfix
set ytics ('1 ms' 1, '10 ms' 10, '100 ms' 100, '1 s' 1e3, '10 s' 1e4)
set format x '%g s'
set grid ytics
set border 3
set tics nomirror
set tmargin 5
set key below reverse Left
set linetype 1 linecolor '#0969da' linewidth 1.5
set linetype 2 linecolor '#bc4c00' linewidth 1.5

# A phase is named "DISTURBANCE, STEP".
disturbance(phase) = strstrt(phase, ',') ? phase[1:strstrt(phase, ',') - 1] : ''
disturbed(phase) = strstrt(phase, ',') && !strstrt(phase, 'recovery')
begins(phase) = (previous = current, current = disturbance(phase), current ne previous)

do for [run in 'before after'] {
    current = ''
    set ylabel 'small requests, '.run
    plot 'disturbances-'.run.'.tsv' skip 1 using 1:(disturbed(strcol(6)) ? 1e5 : 1) \
            with fillsteps fillstyle solid noborder linecolor '#eaeef2' title 'disturbed', \
        '' skip 1 using 1:3 with lines linetype 2 title 'slowest per second', \
        '' skip 1 using 1:2 with lines linetype 1 title 'median', \
        '' skip 1 using 1:($5 > 0 ? 7e4 : NaN) with points pointtype 2 linecolor 'black' title 'failures', \
        '' skip 1 using 1:(begins(strcol(6)) ? 1e5 : NaN):(current) with labels left rotate by 35 offset 0,0.5 font ',11' notitle
}
unset multiplot
