# Draws throughput.svg from the figures in ../reference/performance.md. Run `gnuplot throughput.gnuplot` in this directory.

# size in kB, and requests per second: Ringo, SeaweedFS, MinIO
$puts << END
1 2487 1615 602
16 1623 1321 575
128 461 463 388
1000 65.2 92.6 200
20000 6.53 5.17 25.2
END
$gets << END
1 4569 9324 5654
16 4444 6341 5644
128 2459 2814 2794
1000 852 697 1104
20000 68.3 66.3 98
END

set terminal svg size 760,340 font 'sans-serif,13' background 'white'
set output 'throughput.svg'
set multiplot layout 1,2
set logscale xy
set xrange [0.6:35000]
set xtics ('1 kB' 1, '16 kB' 16, '128 kB' 128, '1 MB' 1000, '20 MB' 20000) font ',11'
set xlabel 'object size'
set ylabel 'MB/s'
set grid ytics
set border 3
set tics nomirror
set key bottom right
set style data linespoints
set linetype 1 linecolor '#0969da' linewidth 2 pointtype 7 pointsize 0.7
set linetype 2 linecolor '#1a7f37' pointtype 9 pointsize 0.7
set linetype 3 linecolor '#bc4c00' pointtype 5 pointsize 0.7
array names[3] = ['Ringo', 'SeaweedFS', 'MinIO']

set title 'Puts'
set yrange [0.3:700]
plot for [i=1:3] $puts using 1:($1 * column(i + 1) / 1000) linetype i title names[i]
set title 'Gets'
set yrange [3:2500]
plot for [i=1:3] $gets using 1:($1 * column(i + 1) / 1000) linetype i title names[i]
unset multiplot
